/** Finds the folder of the cluster's CAs for a command that was given none. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../../text/shell-word.js';
import { UsageError } from '../../../text/usage-error.js';
import { DEFAULT_DIRECTORY } from './authority.js';

/** Returns the folders with a client CA among those in which `railkv start --secure`, `railkv deploy` and the manual put one. */
export function authoritiesIn(workingDirectory = '.'): string[] {
  const deployed = readdirSync(workingDirectory).map((name) => join(name, 'authority'));
  return [DEFAULT_DIRECTORY, 'certs', ...deployed.sort()]
    .map((folder) => join(workingDirectory, folder))
    .filter((folder) => existsSync(join(folder, 'client-ca.crt')));
}

/** @throws UsageError unless there is exactly one such folder */
export function findAuthority(workingDirectory = '.'): string {
  const found = authoritiesIn(workingDirectory);
  const [only, other] = found;
  if (only === undefined)
    throw new UsageError(
      `there is no folder with a client-ca.crt: looked in ${DEFAULT_DIRECTORY}, certs and */authority`,
      "pass the directory of the cluster's CAs with --dir",
    );
  if (other !== undefined)
    throw new UsageError(
      `${found.join(' and ')} each have the CAs of a cluster, so nothing was written`,
      `name the cluster that you mean: ${found.map((folder) => `--dir ${shellWord(folder)}`).join(' or ')}`,
    );
  return only;
}
