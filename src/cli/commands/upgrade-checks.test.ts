import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { BREAKS } from '../../health/upgrade/breaks.js';
import { FLOOR_LEVEL, VERSIONS } from '../../proto/versions.js';
import { runWith } from '../testing/fakes.js';
import { sampleCluster, sampleGroup, sampleNode, sampleTimetable } from '../testing/samples.js';

/** Runs the doctor against a cluster at this level, with a cluster file that has this text. */
async function doctor(clusterLevel: number, text: string, more: string[] = [], services: string[] = []) {
  const config = join(temporaryFolder(), 'cluster.yaml');
  writeFileSync(config, text);
  const levels = { level: clusterLevel, clusterLevel };
  return await runWith(['doctor', '--recheck', '0', '--cluster', 'a:1', '--config', config, ...more], {
    cluster: {
      describe: async () => ({ ...sampleCluster, services }),
      serviceStatus: async () => ({ services: ['notifications'], faults: [] }),
      routes: async () => [],
      nodeStatus: async (id: string) => sampleNode(id, [sampleGroup(0, Number(id.slice(1)) as 1, 1)], levels),
    },
    operations: {
      nodes: async () => ({ nodes: [] }) as never,
      operators: async () => ({ operators: [], more: false }),
    },
    tickets: sampleTimetable(),
  });
}

const PRESENT = 'cluster: { sales: notify }\nlimits: { responseCache: 1MiB }';

describe('railkv doctor before an upgrade', () => {
  it('sends a cluster below the floor to the steps of 0.10, and keeps its exit code', async () => {
    const { stdout, code } = await doctor(31, PRESENT);
    const text = stdout.replaceAll(/\s+/g, ' ');
    expect(text).toContain('because it is at level 31');
    expect(text).toContain(BREAKS.floor.step);
    expect(code).toBe((await doctor(FLOOR_LEVEL, PRESENT)).code);
  });

  it.each([
    ['cluster: { name: main }', ['default-notify']],
    ['cluster: { sales: open }', []],
  ])('with a notification service and the file %j, names %j', async (text, ids) => {
    const { stdout } = await doctor(FLOOR_LEVEL, text, ['-o', 'json'], ['services:7401']);
    expect(JSON.parse(stdout).upgrade).toMatchObject(ids.map((id) => ({ id })));
  });

  it.each([
    [FLOOR_LEVEL, PRESENT, []],
    [FLOOR_LEVEL, 'cluster: { sales: told }', ['has sales: told']],
    [
      FLOOR_LEVEL,
      'limits: { answers: 1MiB, checkpointsAtOnce: 1 }',
      ['checkpointsAtOnce and limits.answers'],
    ],
    [FLOOR_LEVEL, 'limits: {', Array(3).fill('could not be ruled out')],
    [FLOOR_LEVEL, 'services: { payments: { stripe: {} } }', ['no services.chargebacks']],
    [FLOOR_LEVEL, 'services: { payments: { stripe: {} }, chargebacks: keep-tickets }', []],
    [FLOOR_LEVEL, 'services: { mail: { from: A @ B <a@b.example> } }', ['every e-mail fails']],
    [VERSIONS.level, 'cluster: { sales: told }', []],
  ])(
    'at level %i, and with the file %j, names only the breaks that have evidence',
    async (level, text, facts) => {
      const { stdout } = await doctor(level, text, ['-o', 'json']);
      expect(JSON.parse(stdout).upgrade).toMatchObject(
        facts.map((fact) => ({ because: expect.stringContaining(fact) })),
      );
    },
  );
});
