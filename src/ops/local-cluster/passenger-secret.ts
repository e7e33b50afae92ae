/** Generates the secret of the passenger key for a cluster whose data is on this machine. A restore never calls this. */

import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { describe } from '../../env/describe.js';
import { PRIVATE_FOLDER } from '../../env/private-files.js';
import { writeDurably } from '../../server/main/durable-file.js';
import { CommandFailed } from '../../text/command-failed.js';
import type { ClusterFile } from './cluster-file.js';

const PASSENGER_SECRET_FILE = 'passenger.key';

/** The secret that services use if no setting names one. It is outside the data directory, so that it outlasts a restore in the same place. */
export const defaultPassengerSecret = (data: string): string =>
  join(dirname(data), 'certs', PASSENGER_SECRET_FILE);

/** Creates the file unless it exists. It is durable on return, because the cluster's key is lost with it. @throws CommandFailed */
export function ensurePassengerSecret(path: string): void {
  if (existsSync(path)) return;
  try {
    mkdirSync(dirname(path), { recursive: true, mode: PRIVATE_FOLDER });
    writeDurably(path, `${randomBytes(32).toString('hex')}\n`);
  } catch (error) {
    throw new CommandFailed(
      'WRITE_FAILED',
      `the passenger secret ${path} cannot be created: ${describe(error)}`,
      { next: 'create one with openssl rand -hex 32, and name its file as services.passengerKeyFrom' },
    );
  }
}

/**
 * Creates the file from which the services of a cluster file read the secret, unless it exists or they read an environment variable.
 * A failure is only reported, because the cluster may never run services, and services refuse to begin a key without a secret.
 * @returns a line for the operator, or undefined if there was nothing to do
 */
export function providePassengerSecret({ path: file, config, places }: ClusterFile): string | undefined {
  const source = config.services?.passengerKeyFrom;
  if (source?.startsWith('env:')) return undefined;
  const path = source === undefined ? defaultPassengerSecret(places.data) : resolve(dirname(file), source);
  if (existsSync(path)) return undefined;
  try {
    ensurePassengerSecret(path);
    return `passenger secret created: back up ${path} separately from the snapshots`;
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error;
    return `${error.message}; before you start services, ${error.details.next}`;
  }
}
