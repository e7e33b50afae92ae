/** Which nodes are heard, in which incarnation, and how far their clocks are from ours. Node pairs exchange heartbeats all
 *  the time, however many groups sleep; silence or a new incarnation is what wakes those groups. Rejects an old
 *  incarnation: a node that came back with an older copy of its disk has forgotten votes and acknowledged entries. */
import type { Clock } from '../../../env/env.js';
import type { GroupId } from '../../../raft/ids.js';
import type { PeerLife, PeerLives } from '../../../store/peer-lives.js';
import type { HelloRefusal } from '../../peer-transport.js';
import type { NodeConfig } from '../node-config.js';
import { Patience } from './patience.js';

interface Peer {
  heardMs: number | undefined;
  /** Of frames. */
  incarnation: number;
  silent: boolean;
  /** `lasting` has named it since it was heard last. */
  lasting: boolean;
  /** Its own clock, as its last heartbeat had it, which begins anew with each process; 0: an older program, undefined: this
   *  process has sent none yet. */
  sentMs: number | undefined;
  /** When we sent what it had heard of us when it sent what we hear now. */
  echoMs: number;
  /** The round trip, as its last heartbeat showed it. */
  tripMs: number;
  /** By round trips. */
  patience: Patience;
  /** When one last took less than an election timeout. */
  inTimeMs: number;
  /** It says that some node answers it in good time. */
  quick: boolean;
  /** Groups whose replica there has stopped for good, as it last said. */
  damagedGroups: readonly GroupId[];
  /** Peer's wall clock minus our monotonic one, a sample a heartbeat: a step of our own wall clock shows at once, not only
   *  after new samples. A late heartbeat only lowers a sample, so the highest is the best. */
  readonly samples: number[];
}

export interface PeerView {
  readonly nodeId: string;
  readonly heard: boolean;
  readonly silentMs: number;
  readonly incarnation: number;
  readonly clockOffsetMs: number;
}

export interface Heartbeat {
  readonly wallMs: number;
  readonly damagedGroups?: readonly GroupId[];
  readonly sentMs?: number;
  readonly quick?: boolean;
  /** The newest of our own `sentMs` that it had heard; undefined: none of this process. */
  readonly echoMs?: number | undefined;
}

export type PeerNews = 'heardAgain' | 'newIncarnation' | undefined;

/** What a Hello says: the process it is from, and those that its directory has had before, the newest first. */
export interface Lives extends PeerLife {
  readonly past: readonly number[];
}

const SAMPLES = 8;
/** The patience from which on a peer is slow, and its silence is borne for longer. */
const SLOW = 2;
/** For so many election timeouts a node has to be slow alone until it gives its leaders away. */
const ALONE_SILENCES = 5;
/** Far more than an election takes, also on a machine that is busy itself. */
const LOST_SILENCES = 10;

export class PeerLiveness {
  readonly #peers = new Map<string, Peer>();
  /** Our wall clock minus our monotonic one when a peer's was last seen. */
  #aheadMs: number | undefined;

  #sweptMs: number | undefined;
  /** In a row. */
  #lateTurns = 0;

  readonly #nodeId: string;
  /** Ms without a heartbeat until a peer that is not slow counts as silent. */
  readonly #silenceMs: number;
  /** How long a peer may keep what it has heard until its next heartbeat says so. */
  readonly #echoHeldMs: number;
  readonly #clockOffsetMsMax: number;

  constructor(
    { nodeId, limits }: Pick<NodeConfig, 'nodeId' | 'limits'>,
    private readonly clock: Pick<Clock, 'monotonicMs' | 'wallMs'>,
    /** Whose Hello was taken, ever. */
    private readonly lives: Pick<PeerLives, 'of' | 'note' | 'isDurable'>,
  ) {
    this.#nodeId = nodeId;
    this.#silenceMs = limits.tickMs * limits.electionTicks;
    this.#echoHeldMs = limits.peerHeartbeatMs + limits.tickMs;
    this.#clockOffsetMsMax = limits.clockOffsetMsMax;
  }

  /** Whether a frame is taken. Not one of an older incarnation than was heard; nor one of a life that a restart of ours would
   *  forget: what it promises could then be promised otherwise by an old copy of its directory. */
  admits(nodeId: string, incarnation: number): boolean {
    return incarnation >= this.#peer(nodeId).incarnation && this.lives.isDurable(nodeId, incarnation);
  }

  /** A Hello. The directory that it is from must have lived what was heard of its node: an old copy may have been started
   *  so often since that its incarnation is higher.
   *  @returns a refusal when the peer's directory is an old copy */
  greet(nodeId: string, lives: Lives): HelloRefusal | undefined {
    const { incarnation, life } = lives;
    const known = this.lives.of(nodeId);
    const why = known && whyOld(known, lives);
    if (why !== undefined)
      return {
        reason: 'OLD_COPY',
        message:
          `node ${nodeId} presents incarnation ${incarnation}, ${why}: its data directory is an ` +
          'old copy and has forgotten votes and sales. Put the newest data directory back, or remove the node and join it as a new one',
      };
    this.lives.note(nodeId, { incarnation, life });
    return undefined;
  }

  /** A heartbeat, or any other frame, came from a peer. */
  heard(nodeId: string, incarnation: number, heartbeat?: Heartbeat): PeerNews {
    const nowMs = this.clock.monotonicMs();
    const peer = this.#peer(nodeId);
    if (incarnation < peer.incarnation) return undefined;
    const news: PeerNews =
      peer.incarnation !== incarnation ? 'newIncarnation' : peer.silent ? 'heardAgain' : undefined;
    if (peer.incarnation !== incarnation) {
      peer.samples.length = 0;
      peer.sentMs = undefined;
      peer.echoMs = Number.NEGATIVE_INFINITY;
      peer.tripMs = 0;
      peer.patience = new Patience(this.#silenceMs);
    }
    peer.incarnation = incarnation;
    peer.heardMs = nowMs;
    peer.silent = false;
    peer.lasting = false;
    if (heartbeat) {
      peer.damagedGroups = heartbeat.damagedGroups ?? [];
      peer.sentMs = heartbeat.sentMs ?? 0;
      peer.quick = heartbeat.quick ?? false;
      this.#echoed(peer, heartbeat.echoMs ?? Number.NEGATIVE_INFINITY, nowMs);
      peer.samples.push(heartbeat.wallMs - nowMs);
      if (peer.samples.length > SAMPLES) peer.samples.shift();
      this.#aheadMs = this.clock.wallMs() - nowMs;
    }
    return news;
  }

  /** An echo waits in both event loops and behind the frames of both directions, as every answer does. That none came for a while
   *  counts once one does come: a peer that does not hear us is not slow. */
  #echoed(peer: Peer, echoMs: number, nowMs: number): void {
    const isNew = echoMs > peer.echoMs;
    if (isNew) peer.echoMs = echoMs;
    const tripMs = Number.isFinite(peer.echoMs) ? nowMs - peer.echoMs - this.#echoHeldMs : 0;
    const waitedMs = Math.max(tripMs, peer.tripMs);
    peer.tripMs = tripMs;
    peer.patience.saw(isNew ? waitedMs : 0, nowMs);
    if (waitedMs < this.#silenceMs) peer.inTimeMs = nowMs;
  }

  /** For how long a peer has been missed; below 0 it counts as heard. */
  #missedMs({ heardMs, patience }: Peer, nowMs: number): number {
    if (heardMs === undefined) return Number.POSITIVE_INFINITY;
    return nowMs - heardMs - this.#silenceMs * Math.max(1, patience.factor / SLOW);
  }

  /** How many times as long as configured a peer is waited for; undefined: it is silent, or this node. */
  patienceWith(nodeId: string): number | undefined {
    const peer = this.#peers.get(nodeId);
    return peer?.heardMs === undefined || peer.silent ? undefined : peer.patience.factor;
  }

  isSlow(nodeId: string): boolean {
    return (this.patienceWith(nodeId) ?? 1) >= SLOW;
  }

  /** Whether some peer answers in good time. */
  isQuick(): boolean {
    return [...this.#peers.keys()].some((nodeId) => this.patienceWith(nodeId) === 1);
  }

  /** Whether every peer has long been answering later than an election timeout, and is quick with others: they would lead better. */
  isSlowAlone(): boolean {
    const sinceMs = this.clock.monotonicMs() - ALONE_SILENCES * this.#silenceMs;
    const heard = [...this.#peers.values()].filter(({ heardMs, silent }) => heardMs !== undefined && !silent);
    return heard.length > 0 && heard.every(({ quick, inTimeMs }) => quick && inTimeMs < sinceMs);
  }

  /** At every turn. After one that came late, frames that arrived meanwhile are still unread: it was we who were away, so
   *  nobody is called silent before the next one, or all that sleeps would wake on a node that has too little time already.
   *  @returns peers that fell silent since the last call, in order of their names. */
  sweep(): string[] {
    const nowMs = this.clock.monotonicMs();
    const late = nowMs - (this.#sweptMs ?? nowMs) > this.#silenceMs / 2;
    this.#sweptMs = nowMs;
    this.#lateTurns = late ? this.#lateTurns + 1 : 0;
    if (this.#lateTurns === 1) return [];
    const fallen: string[] = [];
    for (const [nodeId, peer] of this.#peers) {
      if (peer.silent || peer.heardMs === undefined || this.#missedMs(peer, nowMs) < 0) continue;
      peer.silent = true;
      fallen.push(nodeId);
    }
    return fallen.sort();
  }

  /** After `sweep`. @returns peers that have been silent for so long that it is no stall of a busy process, each once */
  lasting(): string[] {
    if (this.#lateTurns === 1) return [];
    const nowMs = this.clock.monotonicMs();
    const lasting: string[] = [];
    for (const [nodeId, peer] of this.#peers) {
      if (!peer.silent || peer.lasting || this.#missedMs(peer, nowMs) < this.#silenceMs) continue;
      peer.lasting = true;
      lasting.push(nodeId);
    }
    return lasting.sort();
  }

  /** Nobody listens where it was, and no stream of it is left. @returns whether that is news */
  ended(nodeId: string): boolean {
    const peer = this.#peers.get(nodeId);
    if (peer?.heardMs === undefined || peer.silent) return false;
    peer.silent = true;
    return true;
  }

  /** Silent for so long that who waited for them has done without. */
  lost(): ReadonlySet<string> {
    const nowMs = this.clock.monotonicMs();
    const lost = new Set<string>();
    for (const [nodeId, peer] of this.#peers)
      if (peer.silent && nowMs - (peer.heardMs ?? nowMs) >= LOST_SILENCES * this.#silenceMs) lost.add(nodeId);
    return lost;
  }

  /** This node always is. */
  isHeard(nodeId: string): boolean {
    if (nodeId === this.#nodeId) return true;
    const peer = this.#peers.get(nodeId);
    return peer !== undefined && this.#missedMs(peer, this.clock.monotonicMs()) < 0;
  }

  /** Whether the replica of a group on a node could hold a sale now: the node is heard, and has not said that it is damaged. */
  responds(nodeId: string, group: GroupId): boolean {
    return nodeId === this.#nodeId || (this.isHeard(nodeId) && !this.isAway(nodeId, group));
  }

  /** Whether no replica of the group answers from there until news of the node come: it was called silent, or has said that
   *  its replica is damaged. */
  isAway(nodeId: string, group: GroupId): boolean {
    const peer = this.#peers.get(nodeId);
    return peer?.heardMs === undefined || peer.silent || peer.damagedGroups.includes(group);
  }

  /** What is heard of a node now was sent after this, monotonic ms: it may have been held up on the way. Long ago when nobody can
   *  tell. Of an older program, which does not say what it has heard, it is when it came. */
  sentAfterMs(nodeId: string): number {
    if (nodeId === this.#nodeId) return this.clock.monotonicMs();
    const peer = this.#peers.get(nodeId);
    if (peer?.heardMs === undefined) return Number.NEGATIVE_INFINITY;
    return peer.sentMs === 0 ? peer.heardMs : peer.echoMs;
  }

  /** What a heartbeat to a node says of what was heard of it. */
  echoTo(nodeId: string): { readonly heardMs: number; readonly heardIncarnation: number } {
    const { sentMs = 0, incarnation } = this.#peer(nodeId);
    return { heardMs: sentMs, heardIncarnation: sentMs === 0 ? 0 : incarnation };
  }

  incarnation(nodeId: string): number {
    return this.#peers.get(nodeId)?.incarnation ?? 0;
  }

  /** Whether our clock is far from more than half of the peers heard: then it is ours that is wrong, or nobody can tell. Also
   *  when it has stepped while nobody was heard: an entry with a time far ahead would make every later command too late. */
  clockSuspect(): boolean {
    const nowMs = this.clock.monotonicMs();
    const wallMs = this.clock.wallMs();
    let heard = 0;
    let far = 0;
    for (const peer of this.#peers.values()) {
      if (peer.samples.length === 0 || this.#missedMs(peer, nowMs) >= 0) continue;
      heard += 1;
      if (Math.abs(offsetOf(peer, nowMs, wallMs)) > this.#clockOffsetMsMax) far += 1;
    }
    if (heard > 0) return 2 * far > heard;
    return this.#aheadMs !== undefined && Math.abs(wallMs - nowMs - this.#aheadMs) > this.#clockOffsetMsMax;
  }

  /** Whether the node is heard and its clock shows what ours does. */
  agrees(nodeId: string): boolean {
    if (nodeId === this.#nodeId) return true;
    const peer = this.#peers.get(nodeId);
    if (peer === undefined || peer.samples.length === 0 || !this.isHeard(nodeId)) return false;
    const offsetMs = offsetOf(peer, this.clock.monotonicMs(), this.clock.wallMs());
    return Math.abs(offsetMs) <= this.#clockOffsetMsMax;
  }

  /** Whether the peer finds its own clock in doubt, as far as can be told from here: it is far from more than half of those
   *  that it hears, us included. */
  isOff(nodeId: string): boolean {
    const nowMs = this.clock.monotonicMs();
    const wallMs = this.clock.wallMs();
    const peer = this.#peers.get(nodeId);
    if (peer === undefined || peer.samples.length === 0) return false;
    const offsetMs = offsetOf(peer, nowMs, wallMs);
    let heard = 1;
    let far = Math.abs(offsetMs) > this.#clockOffsetMsMax ? 1 : 0;
    for (const [other, { samples }] of this.#peers) {
      if (other === nodeId || samples.length === 0 || !this.isHeard(other)) continue;
      heard += 1;
      const between = offsetOf({ samples }, nowMs, wallMs) - offsetMs;
      if (Math.abs(between) > this.#clockOffsetMsMax) far += 1;
    }
    return 2 * far > heard;
  }

  view(): PeerView[] {
    const nowMs = this.clock.monotonicMs();
    const wallMs = this.clock.wallMs();
    return [...this.#peers]
      .map(([nodeId, peer]) => ({
        nodeId,
        heard: this.#missedMs(peer, nowMs) < 0,
        silentMs: peer.heardMs === undefined ? 0 : Math.round(nowMs - peer.heardMs),
        incarnation: peer.incarnation,
        clockOffsetMs: Math.round(offsetOf(peer, nowMs, wallMs)),
      }))
      .sort((a, b) => (a.nodeId < b.nodeId ? -1 : a.nodeId > b.nodeId ? 1 : 0));
  }

  /** Known from the start, though never heard. */
  expect(nodeId: string): void {
    this.#peer(nodeId);
  }

  #peer(nodeId: string): Peer {
    let peer = this.#peers.get(nodeId);
    if (peer === undefined) {
      peer = {
        heardMs: undefined,
        incarnation: 0,
        silent: false,
        lasting: false,
        sentMs: undefined,
        echoMs: Number.NEGATIVE_INFINITY,
        patience: new Patience(this.#silenceMs),
        tripMs: 0,
        inTimeMs: 0,
        quick: false,
        damagedGroups: [],
        samples: [],
      };
      this.#peers.set(nodeId, peer);
    }
    return peer;
  }
}

function whyOld(known: PeerLife, { incarnation, life, past }: Lives): string | undefined {
  const { incarnation: heard } = known;
  if (incarnation < heard) return `but ${heard} was heard`;
  if (incarnation === heard) return life === known.life ? undefined : 'which another process had before';
  // Neither says so much as to be compared: an older program, or a life too long ago.
  const then = past[incarnation - heard - 1] ?? 0;
  return then === 0 || known.life === 0 || then === known.life
    ? undefined
    : `but its incarnation ${heard} was not the one that was heard`;
}

/** Peer's wall clock minus ours. */
function offsetOf({ samples }: Pick<Peer, 'samples'>, nowMs: number, wallMs: number): number {
  return samples.length === 0 ? 0 : Math.max(...samples) - (wallMs - nowMs);
}
