/** What this node refuses before anything is proposed, why, and where to go instead. It decides; it changes nothing. */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { leaderHintMetadata } from '../../../proto/leader-hint.js';
import type { CallerRole } from '../../../proto/principal.js';
import { SHORT_RUN } from '../../../proto/run-limits.js';
import { ENTRY_FORMAT, formatsOf, LEVEL_OF, SPLIT_ENTRY_FORMAT } from '../../../proto/versions.js';
import type { GroupId } from '../../../raft/ids.js';
import { routeToWire } from '../../../shard/descriptor.js';
import { isOfLedger } from '../../../store/tickets/ledger-rules.js';
import { hasStopRules, isOfLongRun } from '../../../store/tickets/plan-rules.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { siblingRoutes } from '../replica/siblings.js';

export class Gates {
  constructor(
    private readonly node: NodeView & {
      readonly installs: { isInstalling(group: GroupId): boolean };
      /** Who follows what orders owe, and where they serve buyers. */
      readonly handingOut: { readonly followers: { readonly addresses: readonly string[] } };
    },
  ) {}

  /** What keeps a leader from proposing sales now. */
  obstacle(replica: HostedReplica): RailkvError | undefined {
    const { stopping, liveness, config } = this.node;
    if (stopping) return new RailkvError('SHUTTING_DOWN', 'this node is shutting down: try another');
    if (replica.divergence !== undefined)
      return new RailkvError('REPLICA_DAMAGED', `${replica.divergence}: nothing was done`);
    const { group, members, raft } = replica;
    const { configuration } = raft;
    let responding = 0;
    for (const voter of configuration.voters)
      if (liveness.responds(members.get(voter)?.node ?? '', group)) responding += 1;
    if (responding < configuration.ackQuorum)
      return new RailkvError(
        'ACK_QUORUM_AWAY',
        `${responding} of ${configuration.voters.length} replicas of group ${group} respond and a sale needs ${configuration.ackQuorum}: nothing was done`,
        { retryAfterMs: 1_000 },
      );
    if (liveness.clockSuspect())
      return new RailkvError(
        'CLOCK_SUSPECT',
        `the clock of node ${config.nodeId} is far from its peers': nothing was done`,
        { retryAfterMs: 1_000 },
      );
    return undefined;
  }

  notLeader(replica: HostedReplica): RailkvError {
    const node = replica.leaderNode;
    if (node === undefined || node === this.node.config.nodeId)
      return new RailkvError('NO_LEADER', `group ${replica.group} is electing a leader: try again`, {
        retryAfterMs: 100,
      });
    const address = this.node.view.node(node)?.clientAddress ?? '';
    return new RailkvError('NOT_LEADER', `group ${replica.group} is led by node ${node}`, {
      metadata: leaderHintMetadata(address === '' ? { nodeId: node } : { nodeId: node, address }),
    });
  }

  epochStale(replica: HostedReplica): RailkvError {
    return new RailkvError('EPOCH_STALE', `the range of group ${replica.group} is another now`, {
      routes: siblingRoutes(replica, this.node.host),
    });
  }

  /** Undefined when it may be asked now what became of an id. After a start the level is not known until group 0 is heard: an outcome told by an entry of the first format could change. */
  outcomeObstacle(): RailkvError | undefined {
    return this.node.view.revision > 0 ? undefined : this.#unheard('tell outcomes');
  }

  /** Of an entry of commands, as every replica of this cluster reads it. */
  commandFormat(): number {
    const { entry } = formatsOf(this.node.view.level);
    return entry === SPLIT_ENTRY_FORMAT ? ENTRY_FORMAT : entry; // an order to split has no commands
  }

  /** Undefined when every replica knows all of the command. A node of an older version would keep the run without its rules, and sell what nobody may travel; or it would refuse a long
   *  one that others publish. */
  levelObstacle(command: pb.Command.$Properties): RailkvError | undefined {
    const { level, revision } = this.node.view;
    if (level >= LEVEL_OF.ledger) return undefined; // the last of these
    const needed = [
      isOfLedger(command) ? { level: LEVEL_OF.ledger, why: 'it is about money or messages' } : undefined,
      isOfLongRun(command)
        ? {
            level: LEVEL_OF.longRuns,
            why: `the run has over ${SHORT_RUN.stopsMax} stops, or takes over 7 days`,
          }
        : undefined,
      command.publish && hasStopRules(command.publish)
        ? {
            level: LEVEL_OF.stopRules,
            why: 'the run says who may board or alight at a stop, or what its clocks show',
          }
        : undefined,
    ].find((each) => each !== undefined && level < each.level);
    if (needed === undefined) return undefined;
    if (revision === 0) return this.#unheard('take this command');
    return new RailkvError(
      'VERSION_TOO_OLD',
      `${needed.why}: that needs the cluster to be at level ${needed.level}, and it is at level ${level}. It is switched on by itself once every node runs a version that knows it (railkv status shows who does not)`,
    );
  }

  /** Whether orders note what happens to them until their buyers were told. */
  get notesOrders(): boolean {
    return this.node.view.sales !== 'open';
  }

  /** Undefined when it may be sold here. Where sales are paid, buyers buy through the order service alone. Without TLS everybody
   *  is an operator: there, who names no price and acts for nobody else is taken for a buyer.
   *  @param notes whether orders of the group note what happens to them: after a start, all that is known of its sales until
   *    group 0 is heard */
  paymentObstacle(
    notes: boolean,
    { role, seller }: { readonly role: CallerRole; readonly seller: string },
    { purchase, confirm }: pb.Command.$Properties,
  ): RailkvError | undefined {
    const { revision, sales } = this.node.view;
    const mayBePaid = revision > 0 ? sales === 'paid' : notes;
    if (!mayBePaid || !(purchase ?? confirm)) return undefined;
    const isBuyer =
      role === 'buyer' || (role === 'operator' && seller === '' && (purchase?.fares ?? []).length === 0);
    if (!isBuyer) return undefined;
    if (revision === 0) return this.#unheard('tell whether its tickets are to be paid for');
    const { addresses } = this.node.handingOut.followers;
    const where =
      addresses.length === 0
        ? 'none is there just now: try again later, or ask whoever runs the cluster'
        : `it is at ${addresses.join(', ')}`;
    return new RailkvError(
      'PAYMENT_REQUIRED',
      `tickets of this cluster are sold by its order service, which says what they cost; ${where}`,
      { metadata: { services: addresses.join(',') } },
    );
  }

  #unheard(what: string): RailkvError {
    return new RailkvError(
      'NO_LEADER',
      `node ${this.node.config.nodeId} has not heard of group 0 yet, and cannot ${what} before: try again`,
      { retryAfterMs: 200 },
    );
  }

  /** What no right clock shows more than while ours shows `timeMs`; 0: nobody can tell. Whoever led the group with a clock that was right wrote no later time: two of them are each at most `clockOffsetMsMax`
   *  from most others. */
  latestMs({ raft, members }: HostedReplica, timeMs: number): number {
    const { voters } = raft.configuration;
    const { liveness, config } = this.node;
    let agreeing = 0;
    for (const voter of voters) if (liveness.agrees(members.get(voter)?.node ?? '')) agreeing += 1;
    return 2 * agreeing > voters.length ? timeMs + 2 * config.limits.clockOffsetMsMax : 0;
  }

  /** Why there is no running replica of a group here, and where there are some. */
  absent(group: GroupId): RailkvError {
    const { config, damaged, installs, view } = this.node;
    const damage = damaged.get(group);
    if (damage !== undefined)
      return new RailkvError(
        'REPLICA_DAMAGED',
        `the replica of group ${group} on this node is damaged: ${damage}`,
      );
    if (installs.isInstalling(group))
      return new RailkvError(
        'READ_TOO_OLD',
        `group ${group} is being copied to this node: ask another replica`,
      );
    const placed = view.group(group);
    return new RailkvError('GROUP_NOT_FOUND', `node ${config.nodeId} has no replica of group ${group}`, {
      routes: placed === undefined ? [] : [routeToWire(placed, 0)],
    });
  }
}
