/** Explains why a node cannot serve the group that a request of the Tickets or Kv service names in `routed.group`. */
import { RailkvError } from '../../proto/errors.js';
import { PLACEMENT_GROUP } from '../../proto/keys.js';
import type { NodeCore } from '../host/node/node-core.js';

/**
 * An omitted `routed.group` decodes as 0, which is the placement driver and holds no tickets or plain keys. The reason is GROUP_NOT_FOUND in
 * that case too, because clients react to it by fetching the route.
 */
export function unservedGroup({ gates }: Pick<NodeCore, 'gates'>, group: number): RailkvError {
  if (group !== PLACEMENT_GROUP) return gates.absent(group);
  return new RailkvError(
    'GROUP_NOT_FOUND',
    'the request has no routed.group: set it to the group that Placement.GetRoutes returns for the line or key',
    { metadata: { field: 'routed.group' } },
  );
}
