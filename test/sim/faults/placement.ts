/**
 * Requests to the placement driver, and crashes of its leader, concurrently with other faults. Each request is undone when its
 * time is up, even after the fault phase, so that no node stays drained and no cluster stays in maintenance.
 */

import { RailkvError } from '../../../src/proto/errors.js';
import { pb } from '../../../src/proto/index.js';
import type { Caller } from '../../../src/proto/principal.js';
import type { OperationsService } from '../../../src/server/node-api.js';
import type { Cluster } from '../cluster.js';
import { type Begin, type FaultContext, NOTHING_TO_UNDO } from './fault.js';

const OPERATOR: Caller = { id: 'operator', role: 'operator' };
const FOREVER_MS = 1e15;
const AGAIN_MS = 300;
/** The error reasons that are temporary, and are retried. */
const PASSING: ReadonlySet<string> = new Set([
  'NOT_LEADER',
  'NO_LEADER',
  'NOT_PLACEMENT',
  'SHUTTING_DOWN',
  'UNKNOWN',
  'UNREACHABLE',
  'SERVER_BUSY',
]);

type Ask = (operations: OperationsService) => Promise<unknown>;

/** Sends a request to the current leader of the placement group, and retries until it succeeds or is permanently rejected. */
function insist(cluster: Cluster, ask: Ask, done: () => void = () => {}): void {
  const again = (): void => {
    cluster.time.at(cluster.time.nowMs + AGAIN_MS, () => insist(cluster, ask, done));
  };
  const leader = cluster.leaderOf(0);
  // Retry if the leader's process dies, because it will never respond. That is safe, because the requests are idempotent.
  const { life } = leader ?? {};
  if (leader === undefined || leader.transport?.live !== true) {
    again();
    return;
  }
  let ended = false;
  const watch = (): void => {
    if (ended) return;
    if (leader.up && leader.life === life) cluster.time.at(cluster.time.nowMs + AGAIN_MS, watch);
    else again();
  };
  watch();
  ask(leader.services.operations).then(
    () => {
      ended = true;
      done();
    },
    (error: unknown) => {
      ended = true;
      if (!(error instanceof RailkvError)) throw error;
      if (PASSING.has(error.reason)) again();
      else done();
    },
  );
}

function forAWhile({ cluster, forMs }: FaultContext, begin: Ask, end: Ask): void {
  const endMs = cluster.time.nowMs + forMs;
  // Send `end` only after `begin` has finished. Otherwise a `begin` that waited for a leader could take effect after its `end`.
  insist(cluster, begin, () => {
    cluster.time.at(Math.max(endMs, cluster.time.nowMs), () => insist(cluster, end));
  });
}

export const drain: Begin = (context) => {
  const staying = context.cluster.nodes.filter(({ leaving }) => !leaving);
  if (staying.length === 0) return undefined;
  const { id: nodeId } = context.random.pick(staying);
  // Without `allowOutage`, a drain that would stop sales is refused, and the undrain then changes nothing.
  const allowOutage = context.random.chance(0.7);
  context.tell(`${nodeId} for ${context.forMs} ms${allowOutage ? '' : ', unless sales would stop'}`);
  forAWhile(
    context,
    (operations) =>
      operations.drainNode(OPERATOR, new pb.ChangeNodeRequest({ nodeId, allowOutage }), FOREVER_MS),
    (operations) => operations.undrainNode(OPERATOR, new pb.ChangeNodeRequest({ nodeId }), FOREVER_MS),
  );
  return NOTHING_TO_UNDO;
};

export const maintenance: Begin = (context) => {
  const repairs = context.random.chance(0.5);
  context.tell(`for ${context.forMs} ms, repairs ${repairs ? 'go on' : 'wait'}`);
  forAWhile(
    context,
    (operations) =>
      operations.setMaintenance(OPERATOR, new pb.SetMaintenanceRequest({ on: true, repairs }), FOREVER_MS),
    (operations) =>
      operations.setMaintenance(OPERATOR, new pb.SetMaintenanceRequest({ on: false }), FOREVER_MS),
  );
  return NOTHING_TO_UNDO;
};

export const crashPlacement: Begin = ({ cluster, keeper, forMs, tell }) => {
  const leader = cluster.leaderOf(0);
  if (leader === undefined) return undefined;
  tell(`${leader.id} leads group 0`);
  leader.kill();
  keeper.startIn(leader, forMs);
  return NOTHING_TO_UNDO;
};
