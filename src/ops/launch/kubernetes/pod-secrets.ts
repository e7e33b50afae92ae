/** Turns the folders that `railkv deploy` has written into the Secrets of the chart's pods. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEPLOYED_FILE, type Deployed, deployedSchema } from '../../../rules/cluster/jobs.js';
import { filesIn } from '../../deploy/folder-files.js';
import type { DeployReport } from '../../deploy/plan/write-deployment.js';
import type { SecretFiles } from './api.js';

export const folderAt = (
  folder: string,
  isWanted = (_path: string): boolean => true,
): Record<string, Buffer> =>
  Object.fromEntries(
    filesIn(folder)
      .filter(isWanted)
      .map((path) => [path, readFileSync(join(folder, path))]),
  );

/**
 * Returns the files of each kind of pod. A key is the machine's name and the file's path, with `__` for each slash, which
 * deploy/pod.sh reverses.
 */
export function secretsOfPods(
  release: string,
  { machines }: DeployReport,
  output: string,
): Map<string, SecretFiles> {
  const signing = folderAt(join(output, 'authority'), (path) => /^(token\.|withdrawn\.txt)/.test(path));
  const admin = folderAt(join(output, 'operator'), (path) => path !== 'env');
  for (const [name, content] of Object.entries(signing)) admin[`certs/${name}`] = content;
  const folders = machines.map(({ name, folder }) => {
    const files = folderAt(join(folder, 'etc'));
    if (files[DEPLOYED_FILE]) files[DEPLOYED_FILE] = deployedIn(release, files[DEPLOYED_FILE]);
    return [name, files] as const;
  });
  const secrets = new Map<string, Record<string, Buffer>>();
  for (const [machine, files] of [...folders, ['admin', admin] as const]) {
    const kind = machine.replace(/-\d+$/, '');
    const secret = secrets.get(kind) ?? {};
    for (const [path, content] of Object.entries(files))
      secret[`${machine}/${path}`.replaceAll('/', '__')] = content;
    secrets.set(kind, secret);
  }
  return secrets;
}

/** Names the release and its workloads in the list of deployed processes, so that `railkv status` advises kubectl and not systemd. */
function deployedIn(release: string, file: Buffer): Buffer {
  const { changedMs, jobs, services } = deployedSchema.parse(JSON.parse(String(file)));
  const named = <Process extends { machine: string }>(each: Process): Process => ({
    ...each,
    machine: `${release}-${each.machine}`,
  });
  const deployed: Deployed = { changedMs, release, jobs: jobs.map(named), services: services.map(named) };
  return Buffer.from(JSON.stringify(deployed));
}
