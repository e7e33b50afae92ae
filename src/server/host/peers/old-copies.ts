/**
 * Detects a node whose data directory was reverted to an old disk image. Such a node has forgotten votes that it cast and entries
 * that it acknowledged, so a quorum that includes it can lose sales and sell their seats again.
 *
 * Every node keeps a boot record of every other node, and passes its records on in each handshake. A node that knows more of a peer
 * than the peer's directory has is a *witness*.
 * - A witness refuses the old copy, which then stops permanently. Its data can still be used by a recovery (ops/recovery/directories).
 * - If the old copy has already voted or stored entries, the nodes on each side may hold sales that the other side lacks. The two
 *   sides then refuse each other, which acts like a network partition: the side with a quorum sells, and no log is overwritten.
 *   Witnesses that are a majority of the nodes stop the old copy all the same.
 *
 * The examples in this file use a group on n1, n2 and n3 with an ack quorum of 2:
 * 1. An image of n2's disk is taken when the group's log ends at entry 10, and n3 stops.
 * 2. n1 and n2 store a sale as entry 11 of term 1, and acknowledge it. n1 is then a witness for n2.
 * 3. n2 is reverted to the image. If it meets n1 first, n1 refuses it, and the sale is safe.
 * 4. If n1 is down and n3 is back, n2 and n3 elect a leader for term 2, and can sell the same seat again. Raft would overwrite
 *    n1's entry 11 when n1 returns, and with it the only record of the first sale. n1 stays apart instead.
 */
import { endProcess } from '../../../env/end-process.js';
import type { pb } from '../../../proto/index.js';
import { advance, type BootRecord, forkOf, hasOwnWork } from '../../../store/directory/boot-record.js';
import type { PeerBootIds } from '../../../store/directory/peer-boot-ids.js';
import type { NodeIdentity } from '../../../store/node-store.js';
import type { HelloRefusal, PeerTransport } from '../../peer-transport.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import type { PeerLiveness } from './peer-liveness.js';

export interface WitnessingNode extends Pick<NodeView, 'env'> {
  readonly liveness: Pick<PeerLiveness, 'forget' | 'incarnation' | 'isReachable'>;
  readonly neighbours: { readonly peers: readonly string[] };
  readonly store: {
    readonly identity: NodeIdentity;
    readonly log: { readonly syncedBatch: number };
    readonly peerBootIds: PeerBootIds;
  };
}

/** A stored record lists this many boots, and a Hello has this many records, because a Hello must fit into the headers of a call. */
const BOOTS_MAX = 16;
const WITNESSED_MAX = 64;

const REMEDY =
  'Put the newest data directory back if it exists. Otherwise keep this one, and run railkv status, which says whether to replace the node or to run railkv recover directories (docs/disasters.md#a-reverted-disk)';

export class OldCopies {
  readonly #records: PeerBootIds;
  readonly #self: string;
  /** The peers that this node refuses because they have worked with another copy of some directory, with that directory's node. */
  readonly #apart = new Map<string, string>();
  /** The nodes that this process has refused as old copies. */
  readonly #refused = new Set<string>();
  /** The nodes that have reported an earlier refusal. Unlike `#refused`, this node's records are no evidence against them. */
  readonly #reported = new Set<string>();
  /** The nodes whose accepted process has turned out to run on an old copy. Their frames are dropped until the next handshake. */
  readonly #superseded = new Set<string>();
  #joined: number;
  #stopping = false;

  constructor(
    private readonly node: WitnessingNode,
    private readonly transport: Pick<PeerTransport, 'refuse'>,
  ) {
    this.#records = node.store.peerBootIds;
    this.#self = node.store.identity.node;
    this.#joined = this.#records.of(this.#self)?.joined ?? 0;
  }

  get #own(): BootRecord {
    const { identity, log } = this.node.store;
    const { incarnation, bootIds, starts } = identity;
    return { incarnation, bootIds, starts, batch: log.syncedBatch, joined: this.#joined };
  }

  /**
   * Why a peer has refused this directory at an earlier start, if one has. The refusal stands, because that peer may be absent.
   * Otherwise n2 could be refused by n1, be restarted while n1 is down, and form a quorum with n3, which knows nothing of the
   * revert.
   */
  get earlierRefusal(): string | undefined {
    return this.#records.of(this.#self)?.refusal;
  }

  /** Whether the latest process of a peer is known to have been refused. */
  isRefused(peer: string): boolean {
    return this.#refused.has(peer) || this.#reported.has(peer);
  }

  /** Records that this directory is an old copy, and then ends the process. */
  stop(refusal: string): void {
    if (this.#stopping) return;
    this.#stopping = true;
    this.#records.record(this.#self, { ...shortened(this.#own), refusal });
    void this.#records.flush().then(() => endProcess(this.node.env, refusal));
  }

  helloFields(): pb.Hello.$Properties {
    const { incarnation, bootIds, starts, batch, joined } = this.#own;
    // Release 0.6 recorded neither batches nor whether a boot had worked. Its records of a node that was replaced long ago may
    // differ, and must not keep the upgraded nodes apart.
    const others = [...this.#records.all()]
      .filter(([node, record]) => node !== this.#self && record.batch > 0)
      .slice(-WITNESSED_MAX);
    return {
      incarnation,
      life: bootIds[0] ?? 0,
      pastLives: bootIds.slice(1),
      starts: [...starts],
      batch,
      joined,
      witnessed: others.map(([node, record]) => toWire(node, record)),
    };
  }

  /** Compares the records in a Hello with this node's, and learns from them if the sender is accepted. */
  greet(hello: pb.Hello): HelloRefusal | undefined {
    const peer = hello.nodeId;
    if (hello.oldCopy === true) {
      this.#reported.add(peer);
      return { reason: 'OLD_COPY', message: `the data directory of node ${peer} is an old copy. ${REMEDY}` };
    }
    this.#reported.delete(peer);
    const presented = fromWire({ ...hello, lives: [hello.life, ...hello.pastLives] });
    const witnessed = new Map(hello.witnessed.map((wire) => [wire.nodeId, fromWire(wire)]));
    const ofSelf = witnessed.get(this.#self);
    if (ofSelf !== undefined) this.#checkEcho(peer, ofSelf.bootIds[0] ?? 0, ofSelf.batch);
    const refusal = this.#checkSender(peer, presented) ?? this.#checkWitnessed(peer, witnessed);
    if (refusal !== undefined) return refusal;
    witnessed.delete(this.#self);
    for (const [node, record] of [...witnessed, [peer, presented] as const]) this.#learn(node, record);
    this.#records.touch(peer);
    this.#apart.delete(peer);
    this.#refused.delete(peer);
    this.#superseded.delete(peer);
    return undefined;
  }

  #checkSender(peer: string, presented: BootRecord): HelloRefusal | undefined {
    const known = this.#records.of(peer);
    if (known === undefined) return undefined;
    const fork = forkOf(known, presented);
    const isBehind = presented.incarnation < known.incarnation;
    if (fork === undefined && !isBehind) return undefined;
    if (fork !== undefined && hasOwnWork(presented, known)) {
      // The sender's copy has work that the known copy lacks. If the known copy has none of its own, the sender is accepted.
      // For example, n2's image is started by mistake and greets n3, but exchanges no vote or entry. The newest directory is
      // then put back. n3 must accept it although its boot ids differ, because it has entry 11 and has forgotten nothing.
      if (!hasOwnWork(known, presented)) return undefined;
      if (!this.#reachesMajorityWithout(peer)) return this.#keepApart(peer, peer, fork);
    }
    this.#refused.add(peer);
    const why = fork ?? `boot ${known.incarnation} was already seen`;
    return {
      reason: 'OLD_COPY',
      message: `node ${peer} presents boot ${presented.incarnation}, and ${why}: its data directory is an old copy and has forgotten votes and sales. ${REMEDY}`,
    };
  }

  /**
   * Refuses a sender that has worked with another copy of any node's directory than this node has. In step 4 of the example,
   * n3's own directory is intact, so `#checkSender` accepts it. But n3 has the log of term 2, and as a leader it would
   * overwrite n1's entry 11. n1 detects that because n3's record of n2 does not continue its own.
   *
   * The sender's record of this node counts too, because only the called node checks a Hello when a peer pulls data.
   */
  #checkWitnessed(peer: string, witnessed: ReadonlyMap<string, BootRecord>): HelloRefusal | undefined {
    for (const [node, theirs] of witnessed) {
      const ours = node === this.#self ? this.#own : this.#records.of(node);
      const fork = ours && forkOf(ours, theirs);
      if (ours && fork !== undefined && hasOwnWork(ours, theirs) && hasOwnWork(theirs, ours))
        return this.#keepApart(peer, node, fork);
    }
    return undefined;
  }

  #reachesMajorityWithout(excluded: string): boolean {
    const { liveness, neighbours } = this.node;
    const reached = neighbours.peers.filter((peer) => peer !== excluded && liveness.isReachable(peer));
    return 2 * (reached.length + 1) > neighbours.peers.length + 1;
  }

  #keepApart(peer: string, reverted: string, fork: string): HelloRefusal {
    if (!this.#apart.has(peer))
      this.node.env.log.error(
        { peer, reverted, why: fork },
        'a peer has worked with another copy of a data directory, so acknowledged sales may be lost',
      );
    this.#apart.set(peer, reverted);
    return {
      reason: 'OTHER_COPY',
      message: `the data directory of node ${reverted} was reverted to an old image (${fork}), and nodes ${this.#self} and ${peer} know different copies of it. They stay apart, because each may have sales that the other lacks: run railkv status`,
    };
  }

  /** Of two copies, the one that has worked counts. If neither has, each node keeps the one that it knows. */
  #learn(node: string, announced: BootRecord): void {
    const known = this.#records.of(node);
    if (known === undefined) this.#records.record(node, shortened(announced));
    else if (forkOf(known, announced) === undefined)
      this.#records.record(node, advance(known, shortened(announced)));
    else if (hasOwnWork(announced, known)) this.#supersede(node, announced);
  }

  #supersede(node: string, record: BootRecord): void {
    this.#records.record(node, shortened(record));
    this.#superseded.add(node);
    this.#refused.delete(node);
    this.node.liveness.forget(node);
    const message = `a peer of node ${this.#self} knows another copy of the data directory of node ${node}`;
    this.transport.refuse(node, { reason: 'OTHER_COPY', message });
  }

  /**
   * Decides whether to accept a frame. It is rejected if a newer process of the same peer has already sent one. It is also
   * rejected until the sender's boot id is on our disk, because this could happen otherwise:
   * 1. An image of n2 is taken after its boot 3. In boot 4, n2 acknowledges entry 11 to the leader n1, which confirms the sale.
   * 2. n1 loses power before it has stored the id of boot 4, and restarts with its record of boot 3.
   * 3. n2 is reverted, and starts another boot 4. That continues n1's record, so n1 accepts a voter that lacks entry 11.
   * With the id on its disk, n1 sees two different ids for boot 4, and refuses the second.
   */
  admits(peer: string, incarnation: number): boolean {
    return (
      !this.#stopping &&
      !this.#superseded.has(peer) &&
      incarnation >= this.node.liveness.incarnation(peer) &&
      this.#records.isDurable(peer, incarnation)
    );
  }

  heartbeatTo(peer: string): pb.NodeHeartbeat.$Properties {
    const known = this.#records.of(peer);
    const refused = [...this.#refused].filter((node) => this.node.neighbours.peers.includes(node));
    return {
      batch: this.node.store.log.syncedBatch,
      joined: this.#joined,
      heardBatch: known?.batch ?? 0,
      heardLife: known?.bootIds[0] ?? 0,
      refused: refused.flatMap((node) => {
        const record = this.#records.of(node);
        return record === undefined ? [] : [toWire(node, record)];
      }),
    };
  }

  /** @returns false if the heartbeat shows that this node runs on an old copy */
  takeHeartbeat(peer: string, incarnation: number, heartbeat: pb.NodeHeartbeat): boolean {
    this.#checkEcho(peer, heartbeat.heardLife, heartbeat.heardBatch);
    const known = this.#records.of(peer);
    if (known?.incarnation === incarnation) {
      const announced = { ...known, batch: heartbeat.batch, joined: heartbeat.joined };
      this.#records.record(peer, advance(known, announced));
    }
    // This node and the sender already share their logs, so staying apart after the next handshake would protect nothing.
    for (const wire of heartbeat.refused) {
      const [node, theirs] = [wire.nodeId, fromWire(wire)];
      const ours = node === this.#self ? undefined : this.#records.of(node);
      if (ours !== undefined && forkOf(ours, theirs) !== undefined) this.#supersede(node, theirs);
    }
    return !this.#stopping;
  }

  /**
   * Stops this node if a peer has seen it sync more batches than it has. A snapshot of a virtual machine that includes its
   * memory keeps the boot id, so only the number of the batch shows the revert. For example, n2 is saved at batch 12, reports
   * batch 41 to n1, and is then resumed from the snapshot. n1 echoes 41 in its next heartbeat or Hello, but n2's log ends
   * at batch 12. The check misses the revert if n2 has synced 41 batches again by then.
   */
  #checkEcho(peer: string, bootId: number, batch: number): void {
    const { identity, log } = this.node.store;
    if (bootId !== identity.bootIds[0] || batch <= log.syncedBatch) return;
    this.stop(
      `node ${peer} has seen this process sync batch ${batch} of its log, which now ends at batch ${log.syncedBatch}: the machine was reverted to a snapshot, so its data directory is an old copy and has forgotten votes and sales. ${REMEDY}`,
    );
  }

  /** Records that this process and the peer's have exchanged a Raft message that can change a log or a vote. */
  joinedWith(peer: string): void {
    const { liveness, store } = this.node;
    if (this.#joined !== store.identity.incarnation) {
      this.#joined = store.identity.incarnation;
      this.#records.record(this.#self, shortened(this.#own));
    }
    const known = this.#records.of(peer);
    const joined = liveness.incarnation(peer);
    if (known !== undefined && known.joined < joined) this.#records.record(peer, { ...known, joined });
  }

  /** Returns the reverted node because of which this node and a peer refuse each other, or undefined if they do not. */
  apartFrom(peer: string): string | undefined {
    const reverted = this.#apart.get(peer);
    return reverted === undefined || this.node.liveness.isReachable(peer) ? undefined : reverted;
  }

  /** Whether a replica stays apart from its group. It may then have other entries than the group at the same positions. */
  standsAside({ meta, leaderNode }: HostedReplica): boolean {
    if (this.#apart.size === 0 || (leaderNode !== undefined && this.node.liveness.isReachable(leaderNode)))
      return false;
    return meta.members.some(({ node }) => this.apartFrom(node) !== undefined);
  }
}

const shortened = (record: BootRecord): BootRecord => ({
  ...record,
  bootIds: record.bootIds.slice(0, BOOTS_MAX),
  starts: record.starts.slice(0, BOOTS_MAX),
});

const toWire = (
  nodeId: string,
  { incarnation, bootIds, starts, batch, joined }: BootRecord,
): pb.BootRecord => ({
  nodeId,
  incarnation,
  lives: [...bootIds],
  starts: [...starts],
  batch,
  joined,
});

const fromWire = ({ incarnation, lives, starts, batch, joined }: pb.BootRecord.$Properties): BootRecord => ({
  incarnation: incarnation ?? 0,
  bootIds: lives ?? [],
  starts: starts ?? [],
  batch: batch ?? 0,
  joined: joined ?? 0,
});
