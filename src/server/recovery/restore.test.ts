/** Tests which parts of group 0's state a restored cluster gets. */
import { expect, it } from 'vitest';
import { salesToWire } from '../../proto/placement-names.js';
import { PlacementState } from '../../shard/placement-state.js';
import { apply, bootstrapped, line, MemoryBucket } from '../../shard/testing/machine.js';
import { planRestore } from './restore.js';

/** Returns group 0's state in a cluster that is restored after these commands. */
function restoredAfter(...commands: Parameters<typeof apply>[1][]): PlacementState {
  const store = new MemoryBucket();
  const machine = bootstrapped(store);
  for (const command of commands) apply(machine, command, 1);
  machine.flush();
  const nodes = [
    { nodeId: 'new', peerAddress: 'new:1', clientAddress: 'new:2', labels: {}, placement: true },
  ];
  const config = { clusterId: 'restored', nodes, defaultReplicas: 1, defaultAckQuorum: 1 };
  const metas = machine.view.groups().map((group) => ({ ...group, recoveryEpoch: 0 }));
  return PlacementState.fromRows(
    planRestore(config, metas as never, store.rows, { savedMs: 0, restoredMs: 0 }).placementRows,
  );
}

it('keeps a waiting room, so that its runs are not sold to all at once', () => {
  const { view } = restoredAfter(
    { setSettings: { settings: { sales: salesToWire('paid') } } },
    { changeRoom: { create: { id: 'spring', date: '2027-02-01', opensMs: 1, endsMs: 9 } } },
  );
  expect(view.rooms).toMatchObject([{ id: 'spring' }]);
});

it('keeps the record of lines with fares, so that their seats are not sold for free', () => {
  const { fares } = restoredAfter(
    { registerLines: { lines: [line('coast')] } },
    { recordFares: { report: { withFares: ['coast'], othersAssumed: true } } },
  );
  expect(fares).toMatchObject({ withFares: new Set(['coast']), othersAssumed: true });
});

it('keeps the preferred zones for leaders', () => {
  const { view } = restoredAfter(
    { registerLines: { lines: [line('coast')] } },
    { setLeaderZone: { zone: 'a' } },
    { setLeaderZone: { line: 'coast', zone: 'b' } },
  );
  expect(Object.fromEntries(view.leaderZones)).toEqual({ '': 'a', coast: 'b' });
});
