/** Proposes commands to group 0. They are few and small, so they are not batched: each has its own entry and its own promise. */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { FLOOR_LEVEL, levelFromWire } from '../../../proto/versions.js';
import { refusedAt } from '../../../shard/cluster-level.js';
import type { PlacementAnswer } from '../../../shard/placement-answer.js';
import { encodePlacementEntry } from '../../../shard/placement-entry.js';
import type { PlacementMachine } from '../../../shard/placement-machine.js';
import type { NodeView } from '../node-view.js';
import type { Replica } from '../replica/replica.js';
import { canCommit } from '../replica/responding-voters.js';

export type PlacementReplica = Readonly<Replica<PlacementAnswer, PlacementMachine>>;

export interface PlacementNode extends NodeView {
  /** The local replica of group 0, if this node has one. */
  readonly placement: PlacementReplica | undefined;
}

/** The node's view can be ahead of its replica of group 0, or behind it, so the leader asks the replica. */
export const isAtFloor = ({ view }: PlacementMachine): boolean => view.level >= FLOOR_LEVEL;

export function proposePlacement(
  replica: PlacementReplica,
  { env, liveness, floor }: Pick<NodeView, 'env' | 'liveness' | 'floor'>,
  caller: string,
  command: pb.PlacementCommand.$Properties,
  /** On the monotonic clock. */
  deadlineMs: number,
  /** The entry's timestamp. */
  wallMs = env.clock.wallMs(),
): Promise<PlacementAnswer> {
  const { view, bootstrapped } = replica.machine;
  const level = bootstrapped ? view.level : levelFromWire(command.bootstrap?.level);
  const { recoveryEpoch } = replica.meta;
  if (bootstrapped && !isAtFloor(replica.machine) && !command.raiseLevel)
    return Promise.reject(floor.refusal());
  const tooOld = refusedAt(level, command);
  if (tooOld !== undefined) return Promise.reject(new RailkvError(tooOld.reason, tooOld.message));
  // Callers get the same reason as from a minority that has no leader.
  if (bootstrapped && !canCommit(liveness, replica))
    return Promise.reject(
      new RailkvError(
        'NO_LEADER',
        'too few replicas of group 0 respond to its leader: railkv status says which',
        { retryAfterMs: 200 },
      ),
    );
  return new Promise((resolve, reject) => {
    const timeMs = Math.floor(wallMs);
    const fail = (why: string): void =>
      reject(
        new RailkvError('UNKNOWN', `${why}; the command may have run, and retrying it is safe`, {
          retryAfterMs: 200,
        }),
      );
    const result = replica.propose(encodePlacementEntry(command, { timeMs, caller, recoveryEpoch, level }), {
      answered: ([answer]) =>
        answer === undefined ? fail('the log entry produced no answer') : resolve(answer),
      unknown: fail,
      expire: (nowMs) => {
        if (deadlineMs <= nowMs) fail('the deadline passed before the command was durable on its ack quorum');
      },
    });
    if (result === 'ok') return;
    reject(
      new RailkvError('NO_LEADER', 'group 0 is electing or handing over its leader: try again', {
        retryAfterMs: 200,
      }),
    );
  });
}
