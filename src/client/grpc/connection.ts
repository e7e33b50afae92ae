/**
 * The connection to one address. grpc-js gives a connection attempt no time limit, and the kernel repeats an unanswered SYN at
 * intervals that grow beyond a minute. A channel that began to connect during an outage would therefore stay down long after the
 * network has healed. This class starts a new channel while the earlier ones are still connecting, and keeps the first that connects.
 * It does not simply close the earlier ones, because a server that is only slow would then never complete a handshake.
 */
import { type Client, connectivityState } from '@grpc/grpc-js';

/** Connecting takes a few milliseconds on a local network, so a host that takes this long is presumed dead. */
export const CONNECT_MS = 2_000;
/** A channel that has not connected after this time is closed when the next one starts. */
const ABANDON_MS = 10_000;

const { READY, TRANSIENT_FAILURE, SHUTDOWN } = connectivityState;

interface Dial {
  readonly channel: Client;
  readonly sinceMs: number;
}

/** Receives a channel that is connected or has failed to connect, or undefined if neither happened in time. */
type Waiter = (channel: Client | undefined) => void;

const stateOf = (channel: Client, connect = false): connectivityState =>
  channel.getChannel().getConnectivityState(connect);

export const isConnected = (channel: Client): boolean => stateOf(channel) === READY;

export class Connection {
  #connected: Client | undefined;
  /** The channels that are connecting, oldest first. */
  #dials: readonly Dial[] = [];
  readonly #waiters = new Set<Waiter>();
  #closed = false;

  /** @param open Creates a channel that shares no socket with any other. */
  constructor(private readonly open: () => Client) {}

  /**
   * Calls `waiter` once, synchronously if the result is known. A call on a channel that has failed to connect ends immediately, with
   * the cause of that failure.
   * @returns A function that stops waiting.
   */
  wait(limitMs: number, waiter: Waiter): () => void {
    const known = this.#closed ? undefined : this.#known();
    if (known !== undefined || this.#closed) {
      waiter(known);
      return nothing;
    }
    const stop = (): void => {
      clearTimeout(timer);
      this.#waiters.delete(end);
    };
    const end: Waiter = (channel) => {
      stop();
      waiter(channel);
    };
    const timer = setTimeout(end, limitMs, undefined);
    this.#waiters.add(end);
    return stop;
  }

  /** Calls in progress finish on their channel. */
  close(): void {
    this.#closed = true;
    this.#connected?.close();
    this.#keepDials(() => false);
    this.#wake(undefined);
  }

  /** Returns the connected channel, or one that has just failed to connect. It starts a new channel if that is due. */
  #known(): Client | undefined {
    if (this.#connected !== undefined && isConnected(this.#connected)) return this.#connected;
    this.#connected?.close();
    this.#connected = undefined;
    const nowMs = performance.now();
    const newest = this.#dials.at(-1);
    if (newest !== undefined && nowMs - newest.sinceMs < CONNECT_MS)
      return stateOf(newest.channel) === TRANSIENT_FAILURE ? newest.channel : undefined;
    this.#keepDials(
      ({ channel, sinceMs }) => nowMs - sinceMs < ABANDON_MS && stateOf(channel) !== TRANSIENT_FAILURE,
    );
    const channel = this.open();
    this.#dials = [...this.#dials, { channel, sinceMs: nowMs }];
    this.#watch(channel, stateOf(channel, true));
    return undefined;
  }

  #watch(channel: Client, before: connectivityState): void {
    channel.getChannel().watchConnectivityState(before, Number.POSITIVE_INFINITY, () => {
      const state = stateOf(channel);
      if (state === SHUTDOWN) return;
      if (state === READY) {
        this.#dials = this.#dials.filter((dial) => dial.channel !== channel);
        this.#keepDials(() => false);
        this.#connected = channel;
      } else this.#watch(channel, state);
      if (state === READY || (state === TRANSIENT_FAILURE && this.#dials.at(-1)?.channel === channel))
        this.#wake(channel);
    });
  }

  #keepDials(keeps: (dial: Dial) => boolean): void {
    const before = this.#dials;
    this.#dials = before.filter(keeps);
    for (const dial of before) if (!this.#dials.includes(dial)) dial.channel.close();
  }

  #wake(channel: Client | undefined): void {
    for (const waiter of [...this.#waiters]) waiter(channel);
  }
}

function nothing(): void {}
