/** Tests that an order with a chosen seat is refused, and not changed, by a service that does not know such choices. */
import { describe, expect, it } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { ORDERS, PLACEMENT } from '../../proto/services.js';
import { addressOf, NODES } from '../testing/fake-cluster.js';
import { PURCHASE, testClient } from '../testing/test-client.js';

describe('an order with a chosen seat, at an older order service', () => {
  it.each([
    [0, '', 'VERSION_TOO_OLD'],
    [0, 'a.test:1', 'VERSION_TOO_OLD'],
    [0, 'b.test:1', 'VERSION_TOO_OLD'],
    [1, '', 'UNKNOWN'],
  ])('fails after %i lost responses and with "%s" down with %s', async (lost, down, reason) => {
    const { cluster, railkv, ...client } = await testClient();
    cluster.answer(PLACEMENT.getCluster, () => ({
      clusterId: 'test',
      revision: 1,
      nodes: NODES.map((nodeId) => ({ nodeId, clientAddress: addressOf(nodeId), placement: true })),
      services: ['a.test:1', 'b.test:1'],
    }));
    cluster.down.add(down);
    let attempts = 0;
    cluster.answer(ORDERS.place, ({ purchase }) => {
      attempts += 1;
      if (attempts <= lost) throw new RailkvError('UNREACHABLE', 'the connection broke');
      if (purchase) return { order: { state: 'held' } };
      throw new RailkvError('INVALID_REQUEST', 'the order names no run', { metadata: { field: 'purchase' } });
    });
    const placing = railkv.orders.place({ ...PURCHASE, passengers: [{ id: 'alice', seat: '3-12A' }] });
    await expect(client.run(placing)).rejects.toMatchObject({
      reason,
      message: expect.stringContaining('too old'),
    });
  });
});
