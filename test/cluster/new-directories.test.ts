/** Tests that newly created directories survive a power cut. A name is durable only once its parent directory has been synced. */
import { execFileSync } from 'node:child_process';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { buildRecorder, isDirectorySynced } from './power-cut/power-cut.js';
import { projectRoot } from './project-root.js';

let directory: string;

beforeEach(() => {
  directory = temporaryFolder();
});

it('init syncs every directory on the path to the files that it wrote', () => {
  const config = join(directory, 'cluster.yaml');
  writeFileSync(
    config,
    'cluster: { name: new, replicas: 1, ackQuorum: 1 }\ninsecure: true\ndataDirectory: far/below\nnodes:\n' +
      "  - { id: n1, peer: '127.0.0.1:0', client: '127.0.0.1:0', http: '127.0.0.1:0' }\n",
  );
  const record = join(directory, 'record');
  const cli = join(projectRoot, 'dist/src/cli/main.js');
  execFileSync(process.execPath, [cli, 'init', '--config', config], {
    env: { ...process.env, LD_PRELOAD: buildRecorder(directory), SYNC_RECORD: record },
  });
  const way = ['.', 'far', 'far/below', 'far/below/n1'];
  expect(way.filter((path) => !isDirectorySynced(record, join(directory, path)))).toEqual([]);
  expect(statSync(join(directory, 'far/below/n1')).mode & 0o777, 'passengers are in it').toBe(0o700);
});

it('an audit log syncs the directory that contains it', () => {
  const record = join(directory, 'record');
  const built = (path: string): string => JSON.stringify(join(projectRoot, 'dist/src', path));
  const script = `
    const { AuditLog } = await import(${built('server/main/audit-log.js')});
    const { realEnv } = await import(${built('server/main/real-env.js')});
    const log = new AuditLog(realEnv('silent', 'n1'), ${JSON.stringify(directory)}, 'n1');
    log.record({ caller: 'olga', role: 'operator', from: '', act: 'publish', on: '', result: 'DONE' });
    await log.close();`;
  execFileSync(process.execPath, ['--input-type=module', '-e', script], {
    env: { ...process.env, LD_PRELOAD: buildRecorder(directory), SYNC_RECORD: record },
  });
  const way = ['.', 'audit'];
  expect(way.filter((path) => !isDirectorySynced(record, join(directory, path)))).toEqual([]);
});
