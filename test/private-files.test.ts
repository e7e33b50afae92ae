/** Checks the modes of files without the umask of the command, which a folder's default ACL overrides. `cluster/private-data.test.ts` runs the commands. */
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { makePrivate, PRIVATE_UMASK, writePrivate } from '../src/env/private-files.js';
import { temporaryFolder } from '../src/env/testing/temporary-folder.js';
import { ArchiveFolder } from '../src/ops/backup/archive-files.js';
import { writeNewFiles } from '../src/ops/deploy/pki/secret-files.js';
import { recordWithdrawal } from '../src/ops/deploy/pki/withdraw.js';
import { ensurePassengerSecret } from '../src/ops/local-cluster/passenger-secret.js';
import { saveLostOrders } from '../src/ops/recovery/lost-orders.js';
import { writePlan } from '../src/ops/recovery/plan-file.js';
import { LevelDisk } from '../src/store/level/level-disk.js';

let folder: string;
const at = (path: string): string => join(folder, path);
const modeOf = (path: string): number => statSync(at(path)).mode & 0o777;

function useUmask(umask: number): void {
  const before = process.umask(umask);
  onTestFinished(() => void process.umask(before));
}

beforeEach(() => {
  folder = temporaryFolder();
});

async function* noRecords() {}

it.each<[string, () => unknown]>([
  [
    'an archive',
    async () => {
      const [archive, day] = [new ArchiveFolder(folder, 'main-1'), { line: 'jinghu', date: '2026-12-01' }];
      await archive.prepare(day);
      await archive.write(day, noRecords());
    },
  ],
  ['a recovery plan', () => writePlan(at('plan.json'), {} as never, 0)],
  ['lost orders', () => saveLostOrders(at('lost.jsonl'), [])],
  ['a passenger secret', () => ensurePassengerSecret(at('certs/passenger.key'))],
  ['a database', async () => (await new LevelDisk(folder).openEngine('state', { create: true })).close()],
])('%s is private under the umask 0', async (_, write) => {
  useUmask(0);
  await write();
  const modes = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map(
    (path) => modeOf(path) & PRIVATE_UMASK,
  );
  expect(new Set(modes)).toEqual(new Set([0]));
});

it('a second user can read a certificate and the withdrawals under the umask of the command', () => {
  useUmask(PRIVATE_UMASK);
  writeNewFiles([{ path: at('client-ca.crt'), text: '', secret: false }], false);
  recordWithdrawal(folder, 'ann', Date.now(), false);
  expect([modeOf('client-ca.crt'), modeOf('withdrawn.txt')]).toEqual([0o644, 0o644]);
});

it('an append closes an open file, and a device keeps its mode', () => {
  writeFileSync(at('checks'), 'a');
  chmodSync(at('checks'), 0o666);
  symlinkSync('/dev/null', at('device'));
  for (const path of ['checks', 'device']) writePrivate(at(path), 'b', { flag: 'a' });
  expect([readFileSync(at('checks'), 'utf8'), modeOf('checks'), modeOf('device')]).toEqual([
    'ab',
    0o600,
    0o666,
  ]);
});

it('closing a folder follows the link to it, but no link in it', () => {
  useUmask(0);
  mkdirSync(at('disk'));
  for (const path of ['disk/rows', 'shared']) writeFileSync(at(path), '');
  symlinkSync(at('shared'), at('disk/link'));
  symlinkSync(at('disk'), at('n1'));
  makePrivate(at('n1'));
  makePrivate(at('missing'));
  expect(['disk', 'disk/rows', 'shared'].map(modeOf)).toEqual([0o700, 0o600, 0o666]);
});
