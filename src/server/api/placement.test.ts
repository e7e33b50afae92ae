import { expect, it } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { NodePlacementService } from './placement.js';

it('a node that was upgraded too early sends clients to another node for the list of services', async () => {
  const floor = { isShutOut: true, refusal: () => new RailkvError('NO_LEADER', 'stop all nodes') };
  const service = new NodePlacementService({ core: { floor } } as never, undefined as never);
  await expect(service.getCluster()).rejects.toMatchObject({ reason: 'NO_LEADER' });
});
