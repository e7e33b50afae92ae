/** Tests that `railkv status` reports what a recovery by release 0.8 has left, and that its step repairs that. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { repairOf } from '../../src/ops/recovery/carry-out.js';
import { RailkvError } from '../../src/proto/errors.js';
import { changeGroup } from '../sim/change-group.js';
import { planned } from '../sim/recover.js';
import { connect } from '../sim/split-world.js';
import { SplitDisaster } from './split-disaster.js';

let disaster: SplitDisaster;

/** Loses the disks, and recovers the line's groups as release 0.8 did. */
async function recoverAsBefore(...children: number[]): Promise<void> {
  const { cluster, parent, survivor } = disaster;
  await disaster.loseDisks();
  await disaster.takeOverAsBefore(parent, survivor);
  for (const child of children)
    await disaster.takeOverAsBefore(child, cluster.live().find((node) => node.replica(child))!);
  await cluster.run(3_000);
}

async function expectRepairStep(kind: string): Promise<void> {
  expect((await disaster.problems())[0]).toMatchObject({
    kind,
    next: expect.stringContaining('run railkv recover plan'),
  });
}

describe('the repair of an earlier recovery', () => {
  it('saves the orders of a parent that has sold the trains of its child, and then takes those trains from it', async () => {
    disaster = await SplitDisaster.start();
    const early = await connect(disaster.cluster, 'early');
    await disaster.buy('G7', early);
    await disaster.stopSurvivor();
    const child = await disaster.split('G5', true);
    await recoverAsBefore(child);
    const [kept, lost] = [await disaster.buy('G7'), await disaster.buy('G7', early)];
    expect(lost.seat).toBe(kept.seat);
    await expectRepairStep('range-overlap');

    const { plan, applied } = await disaster.recover();
    expect(plan).toContain(
      `gives way: group ${disaster.parent} gives up jinghu from G5, which group ${child} has`,
    );
    expect(applied).toContain(`${lost.reference}  buyer "early", stops 0 to 3, 1-1B sold`);
    const saved = (): unknown[] =>
      readFileSync(disaster.file.replace('.json', '.lost-orders.jsonl'), 'utf8')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
    expect(saved()).toMatchObject([{ reference: lost.reference, buyer: 'early' }]);
    expect((await disaster.cli(`recover apply ${disaster.file} --yes`)).out).toContain(
      'done: 0 replicas changed',
    );
    expect(saved()).toHaveLength(1);
    expect([(await disaster.buy('G7', early)).seat, (await disaster.buy('G1')).seat]).toEqual([
      '1-1C',
      '1-1A',
    ]);
    await disaster.decommission();
    await disaster.expectWhole();
  });

  it('resets the child before its parent gives way, and is finished by the same plan after an interruption', async () => {
    disaster = await SplitDisaster.start();
    await disaster.stopSurvivor();
    const child = await disaster.split('G5', true);
    await recoverAsBefore(child);
    await disaster.cli(`recover plan --lost ${disaster.lost} --out ${disaster.file}`);
    const failAtCut = ({ cluster }: RailkvClient): void => {
      const recover = cluster.recover.bind(cluster);
      cluster.recover = async (address, request) => {
        if (request.replicas.some(({ repair, cuts }) => repair === 'reset' && cuts?.length))
          throw new RailkvError('UNREACHABLE', `${address} cannot be reached`);
        return await recover(address, request);
      };
    };
    const apply = `recover apply ${disaster.file} --yes`;
    const { code, err } = await disaster.cli(apply, { alter: failAtCut });
    expect([code, err]).toEqual([4, expect.stringContaining('apply the same plan again')]);
    expect((await disaster.cluster.waitForLeader(child)).replica(child)?.meta.recoveryEpoch).toBe(2);
    expect((await disaster.cli(apply)).code).toBe(0);
    await expect(disaster.buy('G7')).rejects.toMatchObject({ reason: 'SALE_CLOSED' });
    await disaster.resumeSales();
    expect([(await disaster.buy('G1')).seat, (await disaster.buy('G7')).seat]).toEqual(['1-1A', '1-1A']);
  });

  it('is finished by a new plan if it was interrupted after the stop', async () => {
    disaster = await SplitDisaster.start();
    const { cluster, app, parent, survivor } = disaster;
    await recoverAsBefore();
    const plan = { ...(await planned(cluster, disaster.lost.split(','))), format: 2 };
    const stop = repairOf(plan, { group: parent, rangeVersion: 1, mayLose: true }, 'stop');
    await cluster.finish(app.cluster.recover(survivor.id, stop));
    await expect(disaster.buy('G1')).rejects.toMatchObject({ reason: 'SALE_CLOSED' });
    await expectRepairStep('group-behind-placement');
    await disaster.recover();
    expect((await disaster.buy('G1')).seat).toBe('1-1A');
  });

  it('gives a parent the keys of its lost child in the routing table', async () => {
    disaster = await SplitDisaster.start();
    await disaster.buy('G7');
    await disaster.stopSurvivor();
    await disaster.split('G5', false);
    await recoverAsBefore();
    await expectRepairStep('group-behind-placement');
    await disaster.recover();
    expect((await disaster.buy('G7', await connect(disaster.cluster, 'new'))).seat).toBe('1-1B');
    await disaster.decommission();
    await disaster.expectWhole();
  });

  it('raises a term that is below the recorded one, and loses nothing', async () => {
    disaster = await SplitDisaster.start();
    const [first, second] = disaster.doomed;
    await disaster.stopSurvivor();
    for (const { id } of [second, first, second]) {
      await changeGroup(disaster.cluster, disaster.parent, { transferLeader: { nodeId: id } });
      await disaster.cluster.run(2_000);
    }
    await recoverAsBefore();
    await disaster.buy('G1');
    await expectRepairStep('group-behind-placement');
    expect((await disaster.recover()).plan).toContain('keeps its members: nothing is lost');
    expect((await disaster.buy('G1')).seat).toBe('1-1B');
    await disaster.decommission();
    await disaster.expectWhole();
  });
});
