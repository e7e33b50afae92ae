/**
 * Migrates plain keys (those of the key-value API) from the old storage format, hash buckets, to the key tree. Only a group that
 * uses the key tree can be split by key. The migration starts once every node runs a version that supports the key tree. The
 * group's leader proposes one small step per tick, so that clients can keep using the keys between the steps.
 */
import { LEVEL_OF } from '../../../proto/versions.js';
import type { NodeView } from '../node-view.js';
import { NO_WAITER } from './entry-waiter.js';
import type { Gates } from './gates.js';
import type { TicketReplica } from './proposals.js';

export interface MigratingNode extends Pick<NodeView, 'env' | 'view'> {
  readonly registry: { led(): Iterable<TicketReplica> };
  readonly gates: Pick<Gates, 'blocker'>;
}

export class KeyMigration {
  /** The replica that is being migrated. One field is enough, because only one group stores keys in hash buckets. */
  #replica: TicketReplica | undefined;
  #isStepPending = false;

  constructor(private readonly node: MigratingNode) {}

  /** Called about once a second. */
  sweep(): void {
    const { view, registry, env } = this.node;
    if (this.#replica !== undefined || view.level < LEVEL_OF.keyRanges) return;
    this.#replica = [...registry.led()].find(({ machine }) => !machine.canSplitKeys);
    if (this.#replica !== undefined) env.log.info({ group: this.#replica.group }, 'migrating plain keys');
  }

  tick(): void {
    const replica = this.#replica;
    if (replica === undefined || this.#isStepPending) return;
    const { env, gates } = this.node;
    const { machine, group } = replica;
    if (machine.canSplitKeys || !replica.isCurrentLeader) {
      if (machine.canSplitKeys) env.log.info({ group }, 'plain keys migrated');
      this.#replica = undefined;
      return;
    }
    if (gates.blocker(replica) !== undefined) return;
    const ended = (): void => {
      this.#isStepPending = false;
    };
    const step = machine.migrationEntry(Math.floor(env.clock.wallMs()));
    this.#isStepPending = replica.propose(step, { ...NO_WAITER, answered: ended, unknown: ended }) === 'ok';
  }
}
