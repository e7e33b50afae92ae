/**
 * The simulated network between nodes and clients: reachability, latency, and lost, duplicated or delayed messages. Each
 * direction delivers bytes in order, like a connection, unless a network fault overrides that.
 */
import type { Message } from '../../src/raft/message.js';
import { SimTransport } from './peer-transport.js';
import type { Replay } from './replay.js';
import type { RunQueue } from './run-queue.js';
import type { SeededRandom } from './seeded-random.js';
import type { NodeClock, VirtualTime } from './virtual-clock.js';

export interface NetworkWeather {
  readonly delayMsMin: number;
  readonly delayMsMax: number;
  /** The probability that a frame between nodes is lost. */
  readonly lossChance: number;
  readonly duplicateChance?: number;
  /** The probability that a frame is delivered out of order. */
  readonly reorderChance?: number;
  /**
   * The probability that a bit of a frame flips. TLS detects that by its MAC and closes the connection, which loses all data in
   * flight.
   */
  readonly corruptChance?: number;
  /** The probability that a message to or from a client is lost, which breaks the client's connection. */
  readonly clientLossChance?: number;
  /** Whether clients send every linearizable read to a follower. */
  readonly readsAtFollowers?: boolean;
}

/** A direction of a link on which frames wait in the sender's queue. */
export interface Congestion {
  /** How long the stream takes to accept one message. */
  readonly writeMs: number;
  readonly queueBytesMax: number;
}

export const CALM: NetworkWeather = { delayMsMin: 1, delayMsMax: 3, lossChance: 0 };

/** The network endpoint that all clients share. */
export const CLIENTS = 'clients';

/** How long keepalive takes to notice that a link delivers nothing. See `peer-channel.ts`. */
const NOTICED_MS = 8_000;

export interface NetworkEvents {
  sent(from: string, to: string, group: number, message: Message): void;
  delivered(from: string, to: string, group: number, message: Message): void;
}

interface Clog {
  readonly held: (() => void)[];
}

export class SimNetwork {
  readonly #ends = new Map<string, SimTransport>();
  readonly #cut = new Set<string>();
  readonly #clogs = new Map<string, Clog>();
  /** For each direction of a link, the type of Raft message that it drops. */
  readonly #filters = new Map<string, Message['type']>();
  /** For each direction, the arrival time of its last frame. The next frame does not arrive earlier. */
  readonly #lastArrival = new Map<string, number>();
  /** For each direction, the number of its current connection. Frames of an earlier connection never arrive. */
  readonly #connection = new Map<string, number>();
  /** The congested directions, as `from>to`. */
  readonly congested = new Map<string, Congestion>();
  weather: NetworkWeather = CALM;
  replay: Replay | undefined;
  /** Whether a node reaches only the peers whose current address it has passed to `setPeers`, and greets them before each pull. */
  checksPeers = false;
  /** The group whose Raft messages every link drops. */
  mutedGroup: number | undefined;
  /** The fraction of crashes that take down the whole machine, so that peers get no connection reset. */
  silentDeaths = 0;
  framesSent = 0;
  messagesSent = 0;
  dropped = 0;
  duplicated = 0;
  reordered = 0;
  corrupted = 0;

  constructor(
    readonly time: VirtualTime,
    readonly random: SeededRandom,
    readonly events?: NetworkEvents,
  ) {}

  transport(nodeId: string, clock: NodeClock, address: string): SimTransport {
    return new SimTransport(this, nodeId, clock, address);
  }

  /** Cuts the link between two endpoints in both directions. */
  cut(a: string, b: string): void {
    this.#cut.add(`${a}>${b}`).add(`${b}>${a}`);
  }

  /** Only what `from` sends to `to` is lost. */
  cutOneWay(from: string, to: string): void {
    this.#cut.add(`${from}>${to}`);
  }

  mend(from: string, to: string): void {
    this.#cut.delete(`${from}>${to}`);
  }

  isolate(nodeId: string, others: readonly string[]): void {
    for (const other of others) if (other !== nodeId) this.cut(nodeId, other);
  }

  /** Holds back everything that is sent in this direction, until `unclog` delivers it. */
  clog(from: string, to: string): void {
    const direction = `${from}>${to}`;
    if (!this.#clogs.has(direction)) this.#clogs.set(direction, { held: [] });
  }

  unclog(from: string, to: string): void {
    const direction = `${from}>${to}`;
    const clog = this.#clogs.get(direction);
    this.#clogs.delete(direction);
    for (const arrive of clog?.held ?? []) this.time.at(this.time.nowMs + 1, arrive);
  }

  /**
   * Stops delivery without any error, as a real network does, whereas `cut` fails a send immediately. TCP buffers and retransmits
   * the data until keepalive closes the connection.
   */
  silence(from: string, to: string): void {
    const direction = `${from}>${to}`;
    this.clog(from, to);
    const clog = this.#clogs.get(direction);
    this.time.at(this.time.nowMs + NOTICED_MS, () => {
      if (this.#clogs.get(direction) !== clog) return;
      this.#clogs.delete(direction);
      this.reset(from, to);
      this.cutOneWay(from, to);
    });
  }

  /** Undoes `silence`. */
  unsilence(from: string, to: string): void {
    this.unclog(from, to);
    this.mend(from, to);
  }

  filter(from: string, to: string, type: Message['type'] | undefined): void {
    if (type === undefined) this.#filters.delete(`${from}>${to}`);
    else this.#filters.set(`${from}>${to}`, type);
  }

  swallows(from: string, to: string): Message['type'] | undefined {
    return this.#filters.get(`${from}>${to}`);
  }

  /** Resets the connection in this direction, so that the data in flight never arrives. */
  reset(from: string, to: string): void {
    const direction = `${from}>${to}`;
    this.#connection.set(direction, (this.#connection.get(direction) ?? 0) + 1);
    this.#ends.get(from)?.forget(to);
  }

  heal(): void {
    this.#cut.clear();
    this.#filters.clear();
    this.congested.clear();
    this.mutedGroup = undefined;
    for (const direction of [...this.#clogs.keys()]) {
      const [from = '', to = ''] = direction.split('>');
      this.unclog(from, to);
    }
  }

  attach(transport: SimTransport): void {
    this.#ends.set(transport.nodeId, transport);
  }

  detach(transport: SimTransport): void {
    if (this.#ends.get(transport.nodeId) === transport) this.#ends.delete(transport.nodeId);
  }

  /** Notifies the other nodes that a process has exited. */
  tellOthers(dead: SimTransport): void {
    for (const end of this.#ends.values()) end.peerDied(dead);
  }

  isCut(from: string, to: string): boolean {
    return this.#cut.has(`${from}>${to}`);
  }

  /** Returns the transport of `to`, or undefined if a frame cannot reach it at present. */
  reach(from: string, to: string): SimTransport | undefined {
    return this.isCut(from, to) ? undefined : this.#ends.get(to);
  }

  /** Delivers a frame after a delay, normally in order within its direction. Network faults may drop it. */
  deliver(from: string, to: string, arrive: (at: SimTransport) => void): void {
    const end = this.reach(from, to);
    const { weather, random } = this;
    if (end === undefined) return;
    if (random.chance(weather.lossChance)) {
      this.dropped += 1;
      return;
    }
    const enter = (): void => {
      if (this.reach(from, to) === end && end.live) end.runQueue.pass(() => arrive(end));
    };
    if ((weather.corruptChance ?? 0) > 0 && random.chance(weather.corruptChance ?? 0)) {
      this.corrupted += 1;
      this.reset(from, to);
      return;
    }
    const reordered = random.chance(weather.reorderChance ?? 0);
    if (reordered) this.reordered += 1;
    this.carry(from, to, enter, !reordered);
    if (random.chance(weather.duplicateChance ?? 0)) {
      this.duplicated += 1;
      this.time.at(this.time.nowMs + random.between(1, 2_000), enter);
    }
  }

  /**
   * Carries any message over one link. The message is delayed, waits while the link is clogged, and is lost if its connection
   * resets.
   */
  carry(from: string, to: string, enter: () => void, inOrder: boolean): void {
    const direction = `${from}>${to}`;
    const connection = this.#connection.get(direction) ?? 0;
    const arrive = (): void => {
      if ((this.#connection.get(direction) ?? 0) !== connection) return;
      const clog = this.#clogs.get(direction);
      if (clog === undefined) enter();
      else clog.held.push(arrive);
    };
    const soonest = this.time.nowMs + this.delayMs();
    const atMs = inOrder ? Math.max(soonest, this.#lastArrival.get(direction) ?? 0) : soonest;
    if (inOrder) this.#lastArrival.set(direction, atMs);
    this.time.at(atMs, arrive);
  }

  /**
   * Resolves when a call has reached `to` and its process handles it. Never resolves if that process is dead or unreachable,
   * which the caller's connection detects.
   */
  async travel(from: string, to: string, runQueue: RunQueue): Promise<void> {
    await new Promise<void>((resolve) => {
      if (!this.isCut(from, to)) this.carry(from, to, () => runQueue.pass(resolve), false);
    });
  }

  delayMs(): number {
    const { delayMsMin, delayMsMax } = this.weather;
    return this.random.between(delayMsMin, delayMsMax);
  }
}
