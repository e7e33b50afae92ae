/**
 * Carries the restored data directories from the restore's Job to the volumes of the nodes. The connection uses TLS with a pre-shared
 * key from the record, so only the init containers can read the data, and they accept it only from the Job that the record names.
 */
import { once } from 'node:events';
import { createReadStream, createWriteStream, mkdirSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { createServer, get, type Server } from 'node:https';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { z } from 'zod';
import { describe } from '../../../env/describe.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { filesIn } from '../../deploy/folder-files.js';
import { isInitialFile } from './node-record.js';

export const RESTORE_PORT = 7700;
const IDLE_MS_MAX = 60_000;
/** OpenSSL ties a pre-shared key to SHA-256. The empty list of CAs keeps a certificate from taking the key's place. */
const TLS = { minVersion: 'TLSv1.3' as const, ciphers: 'TLS_AES_128_GCM_SHA256', ca: [] };

export interface RestoreSource {
  readonly host: string;
  readonly port: number;
  /** The pre-shared key, in hex. */
  readonly key: string;
}

/** Serves the list of a node's files as /NODE, and each file as /NODE/NUMBER. @param data The folder with a directory for each node. */
export async function serveDirectories(
  data: string,
  nodes: readonly string[],
  { host, port, key }: RestoreSource,
): Promise<Server> {
  const files = new Map(nodes.map((id) => [id, filesIn(join(data, id)).filter(isInitialFile)]));
  const server = createServer({ ...TLS, pskCallback: () => Buffer.from(key, 'hex') }, (request, response) => {
    const [, id = '', number] = (request.url ?? '').split('/');
    const names = files.get(id);
    const name = names?.[Number(number)];
    if (names !== undefined && number === undefined) response.end(JSON.stringify(names));
    else if (name === undefined) response.writeHead(404).end();
    // A failure destroys the response, which the node notices.
    else pipeline(createReadStream(join(data, id, name)), response).catch(() => {});
  });
  await once(server.listen(port, host), 'listening');
  return server;
}

/** Writes a node's restored files into an empty folder. @throws CommandFailed UNREACHABLE */
export async function fetchDirectory(
  { host, port, key }: RestoreSource,
  id: string,
  folder: string,
): Promise<void> {
  const options = {
    ...{ ...TLS, host, port, agent: false, timeout: IDLE_MS_MAX },
    pskCallback: () => ({ psk: Buffer.from(key, 'hex'), identity: id }),
    checkServerIdentity: () => undefined,
  };
  const open = (path: string): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      const request = get({ ...options, path }, (response) => {
        if (response.statusCode === 200) resolve(response);
        else request.destroy(new Error(`status ${response.statusCode}`));
      });
      request.on('error', reject).on('timeout', () => request.destroy(new Error('the connection is idle')));
    });
  try {
    const names = z.array(z.string()).parse(await json(await open(`/${id}`)));
    for (const [number, name] of names.entries()) {
      const path = join(folder, name);
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      await pipeline(await open(`/${id}/${number}`), createWriteStream(path, { mode: 0o600 }));
    }
  } catch (error) {
    throw new CommandFailed(
      'UNREACHABLE',
      `the restored data of ${id} was not copied from ${host}:${port}: ${describe(error)}`,
      {
        next: "check the volume's free space, and that the restore's Job runs; helm upgrade with the same values starts it again (docs/kubernetes.md#restoring)",
      },
    );
  }
}
