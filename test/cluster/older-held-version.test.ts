/** Opens what releases 0.6 to 0.11 wrote: three killed nodes that know each other's boot ids, a held cluster level, and a continuous backup. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FLOOR_LEVEL, VERSIONS } from '../../src/proto/versions.js';
import { LONG_TIMEOUTS, railkvInProcess } from './faults/in-process.js';
import { OlderFixture, PASSING, type Step, scriptOf, setClock, useRealClock } from './older-fixture.js';
import { projectRoot } from './project-root.js';
import { START_MS_MAX } from './server-process.js';

interface Script extends Record<'writes' | 'reads', readonly Step[]> {
  readonly endedMs: number;
}

const POLL = { timeout: START_MS_MAX, interval: 250 };

afterEach(useRealClock);

async function expectWhole(old: OlderFixture, script: Script, level: number): Promise<void> {
  const status = async (): Promise<unknown> => (await old.run('status')).json;
  // Any replica may respond to a read.
  const read = (): Promise<void> => old.replay(script.reads, [...PASSING, 'nodeId']);
  const nodes = old.cluster.nodes.map(() => ({ up: true }));
  await old.serve();
  await expect.poll(status, POLL).toMatchObject({ levelHeld: true, nodes });
  await read();
  expect(await status()).toMatchObject({ level });
  await old.done('level release');
  await expect.poll(status, POLL).toMatchObject({ level: VERSIONS.level, levelHeld: false });
  await read();
  // A repeated request id must return its order and sell no other seat.
  await old.replay(script.writes.filter(({ command }) => /--request-id \S*last$/.test(command)));
  await old.done(
    'buy --train G3 --date 2090-05-01 --from 济南西 --to 上海虹桥 --class second --passenger N1',
  );
  expect(await old.done('kv decr seats')).toMatchObject({ value: 97 });
  await old.stopAndAudit();
}

/** The commits, and the levels at which their data is held. */
const COMMITS = [
  ...['ba68ff37', 'a74bfaa5', '193552e1', 'b520e9d8', '1f7910f0'].map(
    (commit) => [commit, FLOOR_LEVEL] as const,
  ),
  ['751ed663', 33] as const,
];

describe.each(COMMITS)('of commit %s', (commit, level) => {
  // CI opens the directories of every release, but restores only the snapshot and the backup of the previous one.
  const restoring = { tags: commit === '1f7910f0' ? [] : ['campaign'] };
  const script = scriptOf(commit) as Script;
  beforeEach(() => setClock(script.endedMs));

  it('the directories of killed nodes open with all their data, and stay at the floor until the level is released', async () => {
    await expectWhole(await OlderFixture.unpackFor(3, commit, ['data']), script, level);
  });

  it('a snapshot is restored with all its data and the hold', restoring, async () => {
    const old = await OlderFixture.unpack(commit, 'snapshot');
    await old.restoreSnapshot();
    await expectWhole(old, script, level);
  });

  it('a continuous backup is restored with the changes that followed its base', restoring, async () => {
    const old = await OlderFixture.unpack(commit, 'backup', 'keys');
    await old.done('backup restore --target ./backup --key-from ./keys/backup.key --config cluster.yaml');
    await expectWhole(old, script, level);
  });
});

it('an import adds translations to the trains of 0.7, and changes no run or order', {
  tags: ['campaign'],
}, async () => {
  const script = scriptOf('a74bfaa5') as Script;
  setClock(script.endedMs);
  const old = await OlderFixture.unpack('a74bfaa5', 'snapshot');
  old.add('610e2289', 'feed', 'layout.yaml');
  copyFileSync(
    join(projectRoot, 'examples/sample-feed/translations.txt'),
    join(old.directory, 'feed/translations.txt'),
  );
  await old.restoreSnapshot();
  await old.serve();
  const show = async (): Promise<string> => {
    const options = { cwd: old.directory, env: { RAILKV_CLUSTER: old.cluster.seeds.join() } };
    return (await railkvInProcess(['order', 'jinghu/G1/2090-05-01/party'], options, LONG_TIMEOUTS)).out;
  };
  expect(await show()).toContain('京沪 to 上海虹桥');
  expect(
    await old.done('timetable import feed --from 2090-05-01 --days 1 --layout layout.yaml --amend --yes'),
  ).toMatchObject({ published: 0, amend: { changes: [] } });
  await old.replay(script.reads, [...PASSING, 'nodeId']);
  expect(await show()).toContain('Beijing-Shanghai line to Shanghai Hongqiao');
  await old.stopAndAudit();
});
