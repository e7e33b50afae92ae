/** Continues the continuous backup that commit 610e2289 wrote, on the data of its cluster. */
import { cpSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { mainOf } from './node-processes.js';
import { OlderFixture, type Step, scriptOf, setClock, useRealClock } from './older-fixture.js';
import { ServerProcess } from './server-process.js';

const COMMIT = '610e2289';
const CLUSTER = 'test-b362b672';
const OLD_POINTS = { first: 3, last: 8 };
const HOUR_MS = 3_600_000;
const TARGET = '--target ./backup --key-from ./keys/backup.key';
const script = scriptOf(COMMIT) as { readonly reads: readonly Step[]; readonly endedMs: number };

afterEach(useRealClock);

const objectsOf = ({ directory }: OlderFixture): string[] =>
  readdirSync(join(directory, 'backup'), { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, 'backup', name))
    .filter((path) => statSync(path).isFile());

/** Runs the node and the backup process, from a time after the fixture's end until the condition holds. */
async function backUp(old: OlderFixture, afterMs: number, isDone: () => Promise<boolean>): Promise<void> {
  const { cluster, directory } = old;
  const config = join(directory, 'backup.yaml');
  const section = 'backup: { to: backup, keyFrom: keys/backup.key, keep: 1h }';
  writeFileSync(config, `${readFileSync(cluster.configPath, 'utf8')}\n${section}\n`);
  setClock(script.endedMs + afterMs);
  await old.serve();
  await old.done(`kv put written ${afterMs}`);
  const backup = new ServerProcess(
    'backup',
    [mainOf(), 'backup', 'run', '--config', config],
    cluster.logPath('backup'),
  );
  onTestFinished(() => backup.end());
  backup.start();
  await backup.until(isDone);
  await backup.end('SIGTERM');
  await cluster.end('n1', 'SIGKILL');
}

async function expectRestored(
  old: OlderFixture,
  afterMs: number,
  filter = (_path: string) => true,
): Promise<void> {
  const restored = await OlderFixture.unpack(COMMIT, 'keys');
  cpSync(join(old.directory, 'backup'), join(restored.directory, 'backup'), { recursive: true, filter });
  await restored.done(`backup verify ${TARGET}`);
  await restored.done(`backup restore ${TARGET} --config cluster.yaml`);
  await restored.serve();
  await restored.replay(script.reads);
  expect(await restored.done('kv get written')).toMatchObject({ value: { text: String(afterMs) } });
  await restored.cluster.end('n1', 'SIGKILL');
}

it('continues, restores and expires the backup of commit 610e2289', async () => {
  const old = await OlderFixture.unpack(COMMIT, 'data', 'backup', 'keys');
  const oldObjects = objectsOf(old);
  const bases = (): number => objectsOf(old).filter((path) => path.endsWith('manifest')).length;
  const hasPointAfter = async (afterMs: number): Promise<boolean> => {
    const { clusters } = (await old.done(`backup list ${TARGET}`)) as {
      clusters: [{ periods: { to: { at: string } }[] }];
    };
    return clusters[0].periods.some(({ to }) => Date.parse(to.at) > script.endedMs + afterMs);
  };

  await backUp(old, 0, async () => bases() === 2 && (await hasPointAfter(0)));
  // Without the new base, the newest point needs the old base and the segments of both versions.
  await expectRestored(
    old,
    0,
    (path) => !path.includes('/base/') || oldObjects.some((each) => each.startsWith(path)),
  );
  const goBack = `backup restore ${TARGET} --yes --point`;
  expect(await old.done(`${goBack} ${OLD_POINTS.first} --snapshot ./first`)).toMatchObject({
    laterPurchases: 2,
  });
  expect(await old.done(`${goBack} ${OLD_POINTS.last} --snapshot ./last`)).toMatchObject({
    laterPurchases: 0,
  });

  // The old bases expire first, and their objects are deleted after the grace period.
  const oldManifests = oldObjects.filter((path) => path.endsWith('manifest'));
  await backUp(
    old,
    2 * HOUR_MS,
    async () => !oldManifests.some(existsSync) && (await hasPointAfter(2 * HOUR_MS)),
  );
  await backUp(
    old,
    4 * HOUR_MS,
    async () => !oldObjects.some(existsSync) && (await hasPointAfter(4 * HOUR_MS)),
  );
  await expectRestored(old, 4 * HOUR_MS);
});

it('prunes the backup of commit 610e2289', async () => {
  setClock(script.endedMs + HOUR_MS);
  const old = await OlderFixture.unpack(COMMIT, 'backup', 'keys');
  await old.done(`backup prune ${CLUSTER} ${TARGET} --yes`);
  expect(objectsOf(old)).toEqual([]);
});
