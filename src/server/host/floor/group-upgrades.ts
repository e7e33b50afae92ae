/**
 * Brings the rows of the groups that this node leads up to the cluster's level, also if they get no commands.
 *
 * One entry makes a group use the level's format. The group that still has plain keys in hash buckets, as releases 0.1 and 0.2 stored
 * them, needs one such entry for each step of their migration to the key tree. Clients can use the keys between the steps.
 */
import type { CommandChecks } from '../commands/command-checks.js';
import { NO_WAITER } from '../commands/entry-waiter.js';
import type { TicketReplica } from '../commands/proposals.js';
import type { NodeView } from '../node-view.js';
import type { Floor } from './floor.js';

/** The most groups that one sweep upgrades. Each is woken and writes an entry, so thousands must not begin together. */
const SWEEP_GROUPS_MAX = 64;

const NOTHING = new Uint8Array(0);

export class GroupUpgrades {
  /** The replica that is being migrated. One field is enough, because only one group stores keys in hash buckets. */
  #migrating: TicketReplica | undefined;
  #isStepPending = false;

  constructor(
    private readonly node: Pick<NodeView, 'env'>,
    private readonly registry: { led(): Iterable<TicketReplica> },
    private readonly floor: Floor,
    private readonly checks: Pick<CommandChecks, 'blocker' | 'pausing'>,
  ) {}

  /** Called about once a second. */
  sweep(): void {
    let left = SWEEP_GROUPS_MAX;
    for (const replica of this.registry.led()) {
      const { machine, group } = replica;
      if (!replica.isCurrentLeader) continue;
      if (!this.floor.admits(group)) this.#loadMarkers(replica);
      else if (!machine.canSplitKeys) {
        if (this.#migrating !== replica) this.node.env.log.info({ group }, 'migrating plain keys');
        this.#migrating = replica;
      } else if (left > 0 && this.#isBehind(replica) && this.#propose(replica, NO_WAITER)) left -= 1;
    }
  }

  /** A group that has applied no entry has no rows to upgrade. */
  #isBehind({ machine, group, inFlight }: TicketReplica): boolean {
    if (machine.timeMs === 0 || inFlight.unapplied > 0) return false;
    return machine.lacksRevisions || machine.markedFormat < this.floor.entryFormat(group);
  }

  /** A split unloads the rows that show the group's format, and no entry can load them until that format is known. */
  #loadMarkers(replica: TicketReplica): void {
    const missing = replica.machine.missing(NOTHING);
    if (missing.length > 0) replica.load(missing).catch(() => undefined); // a failed load halts the replica
  }

  tick(): void {
    const replica = this.#migrating;
    if (replica === undefined || this.#isStepPending) return;
    const { machine, group } = replica;
    if (machine.canSplitKeys || !replica.isCurrentLeader) {
      if (machine.canSplitKeys) this.node.env.log.info({ group }, 'plain keys migrated');
      this.#migrating = undefined;
      return;
    }
    const ended = (): void => {
      this.#isStepPending = false;
    };
    this.#isStepPending = this.#propose(replica, { ...NO_WAITER, answered: ended, unknown: ended });
  }

  #propose(replica: TicketReplica, waiter: typeof NO_WAITER): boolean {
    if (this.checks.blocker(replica) !== undefined) return false;
    const timeMs = Math.floor(this.node.env.clock.wallMs());
    const entry = replica.machine.migrationEntry(timeMs, this.floor.entryFormat(replica.group));
    const paused = this.checks.pausing(replica, entry);
    return replica.propose(paused, waiter) === 'ok';
  }
}
