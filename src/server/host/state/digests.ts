/**
 * Detects corrupt replicas by comparing digests of their rows.
 *
 * After enough log bytes or enough time, the leader marks an entry as a digest point. Every replica computes its digest at
 * exactly that entry and sends it to the other members. A replica whose digest contradicts a majority of the voters halts as
 * corrupt.
 *
 * If digests differ and there is no majority, any of the replicas may be the corrupt one. A replica in such a dispute serves no
 * sales, linearizable reads or snapshots until a majority forms, because it could otherwise spread corrupt data.
 */

import type { pb } from '../../../proto/index.js';
import { ROWS_FORMAT } from '../../../proto/versions.js';
import type { LogIndex, ReplicaId } from '../../../raft/ids.js';
import { type Digest, formatDigest } from '../../../store/state/digest.js';
import type { PeerTransport } from '../../peer-transport.js';
import { NO_WAITER } from '../commands/entry-waiter.js';
import { pausing } from '../commands/waitlist-pause.js';
import type { NodeView } from '../node-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { canCommit } from '../replica/responding-voters.js';
import { DigestTally, type DigestVerdict } from './digest-tally.js';

interface Compared {
  /** A reopened replica may have different rows, so this record is discarded when the group's replica object changes. */
  readonly replica: HostedReplica;
  readonly tally: DigestTally;
  last: pb.DigestReport | undefined;
  readonly divergedReplicas: Set<ReplicaId>;
}

/**
 * How often digests are compared again while they differ without a majority. Repeating helps because reports may have been lost,
 * or a replica may have returned that breaks the tie.
 */
const DISPUTE_DIGEST_INTERVAL_MS = 5_000;

export class Digests {
  readonly #groups = new Map<number, Compared>();
  /** The groups with new digests. They are judged at the next tick, so that a replica never halts in the middle of applying. */
  readonly #unjudged = new Set<number>();
  readonly #unsentReports = new Map<string, pb.DigestReport[]>();
  #nextDisputeDigestMs = 0;
  /** The number of digests computed since the process started. */
  taken = 0;
  /** The number of mismatches seen since the process started, including those of local replicas. */
  differences = 0;

  constructor(
    private readonly node: Pick<NodeView, 'env' | 'host' | 'liveness' | 'view' | 'floor'>,
    private readonly peers: Pick<PeerTransport, 'send'>,
  ) {}

  /** The number of groups whose digests currently differ without a majority. */
  get disputed(): number {
    return [...this.#groups.values()].filter(({ replica }) => replica.divergence !== undefined).length;
  }

  took(replica: HostedReplica, index: LogIndex, digest: Digest): void {
    const compared = this.#comparisonOf(replica);
    this.taken += 1;
    compared.tally.add(replica.id, index, digest);
    compared.last = {
      group: replica.group,
      replicaId: replica.id,
      index,
      digestHigh: digest.high,
      digestLow: digest.low,
      format: ROWS_FORMAT,
    };
    this.#unjudged.add(replica.group);
    this.#queueReport(compared);
  }

  received(fromNode: string, reports: readonly pb.DigestReport[]): void {
    for (const report of reports) {
      const replica = this.node.host.get(report.group);
      const member = replica?.members.get(report.replicaId);
      if (replica === undefined || member?.node !== fromNode || report.format !== ROWS_FORMAT) continue;
      const digest = { high: report.digestHigh, low: report.digestLow };
      this.#comparisonOf(replica).tally.add(member.replica, report.index, digest);
      this.#unjudged.add(replica.group);
    }
  }

  /** Sends the pending reports of all groups in one frame for each peer, then judges the groups that have new digests. */
  tick(): void {
    for (const [node, reports] of this.#unsentReports) this.peers.send(node, { digests: reports });
    this.#unsentReports.clear();
    if (this.#unjudged.size === 0) return;
    const fresh = [...this.#unjudged].sort((a, b) => a - b);
    this.#unjudged.clear();
    for (const group of fresh) this.#judge(group);
  }

  /**
   * Called about once a second. A leader normally marks an entry with commands as the digest point, at which replicas compare
   * digests. If a digest point is still due, this method proposes an empty entry for it. It also repeats the comparison in groups
   * whose digests differ without a majority, because only new reports can resolve that.
   */
  sweep(): void {
    for (const replica of this.node.host.replicas())
      if (
        !replica.asleep &&
        replica.isCurrentLeader &&
        replica.digestTurn.isDue &&
        this.#proposeDigestPoint(replica)
      )
        replica.digestTurn.named();
    const nowMs = this.node.env.clock.monotonicMs();
    const name = nowMs >= this.#nextDisputeDigestMs;
    if (name) this.#nextDisputeDigestMs = nowMs + DISPUTE_DIGEST_INTERVAL_MS;
    for (const [group, compared] of this.#groups) {
      const { replica } = compared;
      if (replica.closed) this.#groups.delete(group);
      if (replica.closed || replica.divergence === undefined) continue;
      this.#unjudged.add(group);
      this.#queueReport(compared);
      // Only one entry waits at a time, because a voter that responds may still store nothing, for example with a full disk.
      if (name && replica.isLeader && replica.inFlight.unapplied === 0) this.#proposeDigestPoint(replica);
    }
  }

  /** Proposes an entry without commands that is a digest point. @returns whether the proposal was accepted */
  #proposeDigestPoint(replica: HostedReplica): boolean {
    const wallMs = Math.floor(this.node.env.clock.wallMs());
    if (this.node.liveness.clocks.isOwnSuspect() || !canCommit(this.node.liveness, replica)) return false;
    const entry = replica.machine.expireEntry(wallMs, true);
    return replica.propose(pausing(this.node.view, replica, entry), NO_WAITER) === 'ok';
  }

  #comparisonOf(replica: HostedReplica): Compared {
    const known = this.#groups.get(replica.group);
    if (known?.replica === replica) return known;
    const computed = {
      replica,
      tally: new DigestTally(replica.id),
      last: undefined,
      divergedReplicas: new Set<number>(),
    };
    this.#groups.set(replica.group, computed);
    return computed;
  }

  #queueReport({ replica, last }: Compared): void {
    if (last === undefined) return;
    for (const { replica: member, node } of replica.members.values()) {
      if (member === replica.id) continue;
      this.#unsentReports.getOrInsert(node, []).push(last);
    }
  }

  #judge(group: number): void {
    const compared = this.#groups.get(group);
    if (compared === undefined || compared.replica.closed) return;
    const { replica } = compared;
    const verdict = compared.tally.verdict(replica.raft.configuration.voters);
    switch (verdict.kind) {
      case 'fine':
        this.#settle(compared, verdict);
        return;
      case 'disputed':
        this.#diverged(compared, verdict);
        return;
      case 'wrong':
        this.differences += 1;
        replica.halt(
          `its rows at entry ${verdict.index} have digest ${verdict.own}, but the majority has digest ${verdict.majority}`,
        );
    }
  }

  #settle(compared: Compared, { outvoted }: DigestVerdict & { kind: 'fine' }): void {
    const { replica, divergedReplicas } = compared;
    const { group } = replica;
    for (const { replica: other, index } of outvoted) {
      if (divergedReplicas.has(other)) continue;
      divergedReplicas.add(other);
      this.differences += 1;
      const peer = replica.members.get(other)?.node;
      this.node.env.log.error(
        { group, replica: other, peer, index },
        "a replica's digest differs from the majority's",
      );
    }
    if (replica.divergence === undefined) return;
    replica.divergence = undefined;
    this.node.env.log.warn({ group }, 'digest dispute resolved: a majority of the replicas agrees');
  }

  #diverged({ replica, last }: Compared, verdict: DigestVerdict & { kind: 'disputed' }): void {
    const others = verdict.with
      .map((id) => `${id} on ${replica.members.get(id)?.node ?? 'no node'}`)
      .join(', ');
    const divergence = `replicas of group ${replica.group} have different rows at entry ${verdict.index} (this one differs from replica ${others}), and no majority shows which are correct`;
    if (replica.divergence === undefined) {
      this.differences += 1;
      const own = last === undefined ? '' : formatDigest({ high: last.digestHigh, low: last.digestLow });
      this.node.env.log.error({ group: replica.group, dispute: divergence, digest: own }, 'replicas differ');
    }
    replica.divergence = divergence;
  }
}
