/**
 * Migrates plain keys (those of the key-value API) from the old storage format, hash buckets, to the key tree. Only a group that
 * uses the key tree can be split by key. The migration starts once every node runs a version that supports the key tree. The
 * group's leader proposes one small step per tick, so that clients can keep using the keys between the steps.
 *
 * The same kind of entry makes an idle group count revisions, which the change feed needs.
 */
import { LEVEL_OF, REVISIONS_ENTRY_FORMAT } from '../../../proto/versions.js';
import type { NodeView } from '../node-view.js';
import type { CommandChecks } from './command-checks.js';
import { NO_WAITER } from './entry-waiter.js';
import type { TicketReplica } from './proposals.js';

/** The most groups that one sweep makes count revisions. Each is woken and writes an entry, so thousands must not begin together. */
const SWEEP_GROUPS_MAX = 64;

export class KeyMigration {
  /** The replica that is being migrated. One field is enough, because only one group stores keys in hash buckets. */
  #replica: TicketReplica | undefined;
  #isStepPending = false;

  constructor(
    private readonly node: Pick<NodeView, 'env' | 'view'>,
    private readonly registry: { led(): Iterable<TicketReplica> },
    private readonly checks: Pick<CommandChecks, 'blocker'>,
  ) {}

  /** Called about once a second. */
  sweep(): void {
    const { view, env } = this.node;
    if (view.level >= LEVEL_OF.revisions) this.#beginRevisions();
    if (this.#replica !== undefined || view.level < LEVEL_OF.keyRanges) return;
    this.#replica = [...this.registry.led()].find(({ machine }) => !machine.canSplitKeys);
    if (this.#replica !== undefined) env.log.info({ group: this.#replica.group }, 'migrating plain keys');
  }

  #beginRevisions(): void {
    const { env } = this.node;
    let left = SWEEP_GROUPS_MAX;
    for (const replica of this.registry.led()) {
      const { machine, inFlight } = replica;
      if (!machine.lacksRevisions || !machine.canSplitKeys || inFlight.unapplied > 0) continue;
      if (!replica.isCurrentLeader || this.checks.blocker(replica) !== undefined) continue;
      replica.propose(
        machine.migrationEntry(Math.floor(env.clock.wallMs()), REVISIONS_ENTRY_FORMAT),
        NO_WAITER,
      );
      left -= 1;
      if (left === 0) return;
    }
  }

  tick(): void {
    const replica = this.#replica;
    if (replica === undefined || this.#isStepPending) return;
    const { env } = this.node;
    const { machine, group } = replica;
    if (machine.canSplitKeys || !replica.isCurrentLeader) {
      if (machine.canSplitKeys) env.log.info({ group }, 'plain keys migrated');
      this.#replica = undefined;
      return;
    }
    if (this.checks.blocker(replica) !== undefined) return;
    const ended = (): void => {
      this.#isStepPending = false;
    };
    const step = machine.migrationEntry(Math.floor(env.clock.wallMs()));
    this.#isStepPending = replica.propose(step, { ...NO_WAITER, answered: ended, unknown: ended }) === 'ok';
  }
}
