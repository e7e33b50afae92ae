/** Finds the addresses that a renewed certificate keeps. */
import { existsSync } from 'node:fs';
import { hostsOf } from '../../../server/main/certificate-hosts.js';
import { readKeyFile } from '../../../text/text-file.js';
import { UsageError } from '../../../text/usage-error.js';

/**
 * @returns the hosts of the certificate at `path`, or undefined if there is no such file
 * @throws UsageError if the file is not a readable certificate
 */
export function hostsToKeep(path: string): string[] | undefined {
  if (!existsSync(path)) return undefined;
  try {
    return hostsOf(readKeyFile(path));
  } catch {
    throw new UsageError(
      `${path} is not a readable certificate, so its addresses cannot be kept`,
      'give the addresses with --host',
    );
  }
}
