/** What operators ask of the placement driver, on the wire. Never shed: they have to see, and to change, an overloaded
 *  cluster. */
import type { UntypedServiceImplementation } from '@grpc/grpc-js';
import { type HandlerParts, handlersOf } from '../../edge/grpc/method-handlers.js';
import { PLACEMENT } from '../../proto/services.js';
import type { Services } from '../node-api.js';

export function operationsHandlers(
  parts: HandlerParts,
  { operations }: Services,
): UntypedServiceImplementation {
  const serve = handlersOf(parts);
  return {
    listNodes: serve(PLACEMENT.listNodes, 'settle', (_, request) => operations.listNodes(request)),
    getNode: serve(PLACEMENT.getNode, 'settle', (_, request) => operations.getNode(request)),
    explainGroup: serve(PLACEMENT.explainGroup, 'settle', (_, request) => operations.explainGroup(request)),
    joinCluster: serve(PLACEMENT.joinCluster, 'settle', (...call) => operations.joinCluster(...call)),
    setNodeLabels: serve(PLACEMENT.setNodeLabels, 'settle', (...call) => operations.setNodeLabels(...call)),
    drainNode: serve(PLACEMENT.drainNode, 'settle', (...call) => operations.drainNode(...call)),
    undrainNode: serve(PLACEMENT.undrainNode, 'settle', (...call) => operations.undrainNode(...call)),
    decommissionNode: serve(PLACEMENT.decommissionNode, 'settle', (...call) =>
      operations.decommissionNode(...call),
    ),
    recommissionNode: serve(PLACEMENT.recommissionNode, 'settle', (...call) =>
      operations.recommissionNode(...call),
    ),
    listOperators: serve(PLACEMENT.listOperators, 'settle', (_, request) =>
      operations.listOperators(request),
    ),
    getOperator: serve(PLACEMENT.getOperator, 'settle', (_, request) => operations.getOperator(request)),
    cancelOperator: serve(PLACEMENT.cancelOperator, 'settle', (...call) =>
      operations.cancelOperator(...call),
    ),
    setMaintenance: serve(PLACEMENT.setMaintenance, 'settle', (...call) =>
      operations.setMaintenance(...call),
    ),
    getSettings: serve(PLACEMENT.getSettings, 'settle', () => operations.getSettings()),
    setSettings: serve(PLACEMENT.setSettings, 'settle', (...call) => operations.setSettings(...call)),
  };
}
