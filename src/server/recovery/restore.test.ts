/** Tests which parts of group 0's state a restored cluster gets. */
import { expect, it } from 'vitest';
import { salesToWire } from '../../proto/placement-names.js';
import { PlacementState } from '../../shard/placement-state.js';
import { apply, bootstrapped, MemoryBucket } from '../../shard/testing/machine.js';
import { planRestore } from './restore.js';

it('keeps a waiting room, so that its runs are not sold to all at once', () => {
  const store = new MemoryBucket();
  const machine = bootstrapped(store);
  apply(machine, { setSettings: { settings: { sales: salesToWire('paid') } } });
  apply(machine, { changeRoom: { create: { id: 'spring', date: '2027-02-01', opensMs: 1, endsMs: 9 } } }, 1);
  machine.flush();
  const nodes = [
    { nodeId: 'new', peerAddress: 'new:1', clientAddress: 'new:2', labels: {}, placement: true },
  ];
  const config = { clusterId: 'restored', nodes, defaultReplicas: 1, defaultAckQuorum: 1 };
  const metas = machine.view.groups().map((group) => ({ ...group, recoveryEpoch: 0 }));
  const { placementRows } = planRestore(config, metas as never, store.rows);
  expect(PlacementState.fromRows(placementRows).view.rooms).toMatchObject([{ id: 'spring' }]);
});
