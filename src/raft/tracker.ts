/**
 * Tracks the active configuration, the progress of each replica and the votes of an election. Replicas are always visited in the
 * order of their ids, so that two simulations with the same seed send their messages in the same order.
 */

import { fail } from '../env/invariant.js';
import { checkConfiguration } from './conf-change.js';
import type { LogIndex, ReplicaId } from './ids.js';
import type { Configuration } from './message.js';
import { Progress } from './progress.js';
import { Quorum } from './quorum.js';

/** Other modules see this class as `Readonly<Tracker>`, so only its own methods assign the public fields. */
export class Tracker {
  configuration: Configuration;
  quorum: Quorum;
  /** The progress of every replica, including learners, sorted by id. */
  all: readonly Progress[] = [];
  /** The same records as in `all`, for lookup by id. */
  byId: ReadonlyMap<ReplicaId, Progress> = new Map();
  /** The incoming and outgoing voters, sorted by id. */
  voters: readonly ReplicaId[] = [];
  readonly #maxInflight: number;
  readonly #maxInflightBytes: number;
  readonly votes = new Map<ReplicaId, boolean>();

  constructor(configuration: Configuration, next: LogIndex, maxInflight: number, maxInflightBytes: number) {
    this.#maxInflight = maxInflight;
    this.#maxInflightBytes = maxInflightBytes;
    this.configuration = configuration;
    this.quorum = this.#adopt(configuration, next);
  }

  isVoter(id: ReplicaId): boolean {
    const progress = this.byId.get(id);
    return progress !== undefined && !progress.learner;
  }

  isIncomingVoter(id: ReplicaId): boolean {
    return this.configuration.voters.includes(id);
  }

  /** @param next the index at which to start probing a newly added replica */
  switchTo(configuration: Configuration, next: LogIndex): void {
    this.configuration = configuration;
    this.quorum = this.#adopt(configuration, next);
    for (const id of this.votes.keys()) if (!this.isVoter(id)) this.votes.delete(id);
  }

  #adopt(configuration: Configuration, next: LogIndex): Quorum {
    checkConfiguration(configuration);
    const { voters, votersOutgoing, learners } = configuration;
    const voterIds = [...new Set([...voters, ...votersOutgoing])].sort((a, b) => a - b);
    const byId = new Map<ReplicaId, Progress>();
    for (const id of [...voterIds, ...learners]) {
      const known = this.byId.get(id);
      const progress = known ?? new Progress(id, next, this.#maxInflight, this.#maxInflightBytes);
      // A new replica starts as active, or the next quorum check could depose the leader before the replica had time to respond.
      if (known === undefined) progress.recentActive = true;
      progress.learner = learners.includes(id);
      byId.set(id, progress);
    }
    this.byId = byId;
    this.all = [...byId.values()].sort((a, b) => a.id - b.id);
    this.voters = voterIds;
    return new Quorum(configuration, (id) => {
      const progress = byId.get(id);
      if (progress === undefined) fail('a voter has no progress record');
      return progress;
    });
  }
}
