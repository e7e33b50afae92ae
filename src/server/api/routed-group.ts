/** Explains why a node cannot serve the group that a request of the Tickets or Kv service names in `routed.group`. */
import { RailkvError } from '../../proto/errors.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { NodeCore } from '../host/node/node-core.js';

/**
 * Builds the error for a request whose group has no replica here. If the request omits `routed.group`, the field decodes as 0,
 * and group 0 holds no tickets or key-value data. That case gets its own message, but also the reason GROUP_NOT_FOUND, because
 * clients react to that reason by fetching the correct route.
 */
export function unservedGroup({ checks }: Pick<NodeCore, 'checks'>, group: number): RailkvError {
  if (group !== PLACEMENT_GROUP) return checks.absent(group);
  return new RailkvError(
    'GROUP_NOT_FOUND',
    'the request has no routed.group: set it to the group that Placement.GetRoutes returns for the line or key',
    { metadata: { field: 'routed.group' } },
  );
}
