/**
 * On the leader of group 0, writes administrators' requests to the log. Dropping a request is harmless, because the group's leader
 * acknowledges it only once it appears in the state of group 0, and sends it again until then.
 */
import { describe } from '../../../env/describe.js';
import type { pb } from '../../../proto/index.js';
import type { GroupId } from '../../../raft/ids.js';
import { requestFromWire, requestToWire } from '../../../shard/intent.js';
import { type PlacementNode, proposePlacement } from './placement-proposals.js';

const ENTRY_MS = 5_000;

export class RequestEntries {
  /** The groups whose request has been proposed and has no result yet. */
  readonly #proposed = new Set<GroupId>();

  constructor(private readonly node: PlacementNode) {}

  take(wire: pb.GroupRequest): void {
    const { placement, env, liveness } = this.node;
    const request = requestFromWire(wire);
    const { group, caller, text } = request;
    if (placement?.isCurrentLeader !== true || this.#proposed.has(group)) return;
    if (placement.machine.checkRequest(request) !== undefined) return;
    this.#proposed.add(group);
    const deadlineMs = env.clock.monotonicMs() + ENTRY_MS;
    void proposePlacement(
      placement,
      this.node,
      caller,
      { changeGroup: requestToWire(request) },
      deadlineMs,
      liveness.clocks.clusterWallMs(),
    )
      .then(
        ({ kind }) => {
          if (kind !== 'refused') env.log.info({ group, caller, request: text }, 'group request recorded');
        },
        (error: unknown) =>
          env.log.debug({ group, error: describe(error) }, 'failed to record a group request'),
      )
      .finally(() => this.#proposed.delete(group));
  }
}
