/**
 * One waiting room as one service process sees it. It keeps a cached copy of the queue's state, issues and checks passes against
 * that copy, and advances the queue.
 */
import type { KvApi, RoomSettings } from '../../../client/index.js';
import { restoreRecords } from '../../../client/kv/restore-records.js';
import type { RecordStore } from '../../../client/kv/stored-records.js';
import type { Env, Random } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import {
  announcementMs,
  keyedHash,
  passStanding,
  placeOf,
  roomFromWire,
  signPass,
  verifyPass,
} from '../../../rules/orders/room-pass.js';
import { roomSettingsToWire } from '../../../rules/orders/rooms.js';
import { SharedCall } from '../shared-call.js';
import { afterRollbacks, type Rollbacks, skippedNumbers, withRollbacks } from './lost-passes.js';
import { PassNumbers } from './pass-numbers.js';
import {
  decodeQueue,
  newQueue,
  type Overload,
  type QueueState,
  STEP_MS_MAX,
  slowed,
  stepped,
} from './queue-state.js';
import { prefixOf } from './room-keys.js';
import { orUnavailable } from './unavailable.js';
import { Waitlist } from './waitlist.js';

/** The maximum age of the cached queue state that may be used to admit a buyer. */
export const COPY_MS_MAX = 10_000;
/** A process advances the queue if no process has done so for this long. It is just under the tick interval of one second. */
const STEP_MS = 900;
const CALL = { timeoutMs: 5_000 } as const;

export type QueueKv = RecordStore & Pick<KvApi, 'decrement'>;

export class RoomQueue {
  readonly waitlist: Waitlist;
  /** How often this process has halved the rate, by cause. */
  readonly slowdowns: Record<Overload, number> = { store: 0, provider: 0, gateway: 0, service: 0 };
  /** The overload that this process sees at present. */
  overload: Overload | undefined;
  /** When `settings` were read, on the monotonic clock. */
  settingsMs = Number.NEGATIVE_INFINITY;
  /** The epoch of the cluster's latest recovery, which is read with `settings`. */
  recoveryEpoch = 0;
  /** It is read only once, because a restore makes a new cluster. */
  #restoredMs: number | undefined;
  readonly #numbers: PassNumbers;
  readonly #sync = new SharedCall(() => this.#readAndAdvance());
  #state: QueueState | undefined;
  /** The times below are on this process's monotonic clock, so that admission does not depend on the clocks of other machines. */
  #readMs = Number.NEGATIVE_INFINITY;
  /** When this process last saw the queue advance, that is, when it first saw the current value of `steps`. */
  #steppedMs: number;

  constructor(
    public settings: RoomSettings,
    private readonly kv: QueueKv,
    private readonly env: Pick<Env, 'clock' | 'random'>,
  ) {
    this.waitlist = new Waitlist(env.clock);
    this.#numbers = new PassNumbers(kv, `${prefixOf(settings)}numbers`, CALL);
    this.#steppedMs = env.clock.monotonicMs();
  }

  /** Whether the room should be admitting buyers. */
  get isAdmitting(): boolean {
    return !this.settings.paused && this.env.clock.wallMs() >= this.settings.opensMs;
  }

  /** How long ago this process last saw the queue advance. */
  get stillMs(): number {
    return this.env.clock.monotonicMs() - this.#steppedMs;
  }

  /** The public state as it was last read. It never contains the signing key. */
  get view(): pb.Room.$Properties {
    const { seed = '', drawn, serving, rate } = this.#state ?? newQueue('', this.settings.rateMax);
    return {
      settings: roomSettingsToWire(this.settings),
      seed,
      drawn,
      joined: this.#numbers.highest,
      serving: Math.floor(serving),
      rate,
      ageMs: this.#state === undefined ? 0 : Math.round(this.#ageMs),
    };
  }

  get wasRead(): boolean {
    return this.#state !== undefined;
  }

  /** Reads the state, and draws the lottery, admits buyers or lowers the rate if that is due. */
  sync(): Promise<QueueState> {
    if (!this.isAdmitting) this.#steppedMs = this.env.clock.monotonicMs();
    return this.#sync.run();
  }

  /** @throws RailkvError SERVER_BUSY */
  async join(buyer: string): Promise<pb.JoinRoomResponse.$Properties> {
    let state = await this.#current();
    // The lottery is drawn first, so that a buyer who comes after the opening does not take part in it.
    if (state.seed === undefined && this.env.clock.wallMs() >= this.settings.opensMs)
      state = await orUnavailable(this.sync());
    const pass = signPass(state.secret, this.settings, buyer, await orUnavailable(this.#numbers.take(buyer)));
    const room = this.view;
    const standing = passStanding(roomFromWire(room), pass, this.env.clock.wallMs());
    return { pass, room, place: 'place' in standing ? standing.place : 0 };
  }

  /**
   * Returns the place of an admitted buyer and the key of the buyer's claim (order-claims.ts).
   * @throws RailkvError PASS_REQUIRED, NOT_YOUR_TURN or SERVER_BUSY
   */
  async admit(buyer: string, pass: string): Promise<{ readonly place: number; readonly claimKey: string }> {
    const { id, opensMs, rateMax } = this.settings;
    let state = await this.#current();
    const fields = verifyPass(state.secret, this.settings, buyer, pass);
    if (fields === undefined)
      throw new RailkvError(
        'PASS_REQUIRED',
        `this run is sold through waiting room ${id}, and the order has ${pass === '' ? 'no pass' : 'a pass that is not valid for this buyer and room'}: join the room`,
        { metadata: { room: id } },
      );
    // The cached state may be behind, and another process may already have told the buyer that their turn has come. If the queue
    // could have reached the buyer's place by now, read the state again before rejecting the order.
    const known = placeOf(state, fields);
    const isInDoubt =
      known === undefined
        ? this.env.clock.wallMs() + STEP_MS_MAX >= opensMs
        : known > state.serving && known <= state.serving + (rateMax * (this.#ageMs + STEP_MS_MAX)) / 1_000;
    if (isInDoubt) state = await orUnavailable(this.sync());
    const place = isInDoubt ? placeOf(state, fields) : known;
    if (place === undefined || place > state.serving) throw this.#notYourTurn(pass);
    return { place, claimKey: `${prefixOf(this.settings)}orders/${keyedHash(state.secret, buyer)}` };
  }

  #notYourTurn(pass: string): RailkvError {
    const room = roomFromWire(this.view);
    const standing = passStanding(room, pass, this.env.clock.wallMs());
    const retryAfterMs = 'pollMs' in standing ? standing.pollMs : 0;
    if (standing.state !== 'waiting')
      return new RailkvError(
        'NOT_YOUR_TURN',
        `waiting room ${room.id} opens at ${new Date(room.opensMs).toISOString()}: wait for your turn`,
        { retryAfterMs, metadata: { room: room.id, opensMs: String(room.opensMs) } },
      );
    return new RailkvError(
      'NOT_YOUR_TURN',
      `your place in waiting room ${room.id} is ${standing.place}, and it has admitted up to place ${room.serving}: wait for your turn`,
      {
        retryAfterMs,
        metadata: { room: room.id, place: String(standing.place), serving: String(room.serving) },
      },
    );
  }

  get #ageMs(): number {
    return this.env.clock.monotonicMs() - this.#readMs;
  }

  #current(): QueueState | Promise<QueueState> {
    return this.#state !== undefined && this.#ageMs <= COPY_MS_MAX ? this.#state : orUnavailable(this.sync());
  }

  async #readAndAdvance(): Promise<QueueState> {
    const { kv, env } = this;
    const key = `${prefixOf(this.settings)}state`;
    const startedMs = env.clock.monotonicMs();
    // The time is taken before the count is read, so that the lottery includes every buyer who joined before the opening.
    const hasOpened = env.clock.wallMs() >= this.settings.opensMs;
    const [found, rollbacks] = await Promise.all([
      kv.get(key, { ...CALL, read: 'linearizable' }),
      this.#rollbacks(),
      this.#numbers.read(this.#state === undefined ? 0 : skippedNumbers(this.#state)),
    ]);
    const read = found
      ? this.#adopt(key, found.value, startedMs)
      : withRollbacks(newQueue(randomText(env.random), this.settings.rateMax), rollbacks);
    const current = afterRollbacks(read, rollbacks, this.#numbers.highest);
    const { overload } = this;
    const proposedMs = env.clock.monotonicMs();
    // A postponement may have arrived during the read.
    const advanced =
      hasOpened && env.clock.wallMs() >= this.settings.opensMs ? this.#advanced(current) : current;
    const next = overload === undefined || !hasOpened ? advanced : slowed(advanced, overload);
    if (found !== undefined && next === read) return read;
    const change = { expected: found?.value ?? null, value: JSON.stringify(next) };
    const { swapped, value } = await kv.compareAndSet(key, change, CALL);
    const state = this.#adopt(key, value, startedMs);
    if (swapped && next.steps !== read.steps) this.#steppedMs = proposedMs;
    if (swapped && overload !== undefined && next !== advanced) this.slowdowns[overload] += 1;
    return state;
  }

  async #rollbacks(): Promise<Rollbacks> {
    if (this.#restoredMs === undefined) {
      const restores = [...(await restoreRecords(this.kv).all()).values()];
      this.#restoredMs = Math.max(0, ...restores.map(({ restoredMs }) => restoredMs));
    }
    return { recoveryEpoch: this.recoveryEpoch, restoredMs: this.#restoredMs };
  }

  #advanced(state: QueueState): QueueState {
    const { paused, rateMax } = this.settings;
    const joined = this.#numbers.highest;
    if (state.seed !== undefined)
      return paused || this.stillMs < STEP_MS ? state : stepped(state, joined, this.stillMs, rateMax);
    // Old settings must not start the lottery, because the room may have been postponed since.
    if (this.env.clock.monotonicMs() - this.settingsMs > COPY_MS_MAX) return state;
    // The seed is generated only after the number of lottery participants is fixed, so no buyer can know it when joining.
    const drawn = {
      ...state,
      seed: randomText(this.env.random),
      drawn: joined,
      announceMs: announcementMs(joined),
    };
    return paused ? drawn : stepped(drawn, joined, STEP_MS, rateMax);
  }

  #adopt(key: string, value: Uint8Array | undefined, readMs: number): QueueState {
    const state = value && decodeQueue(value);
    if (state === undefined)
      throw new RailkvError(
        'INTERNAL',
        `the key ${key} is not a valid queue: another program has overwritten it`,
      );
    if (state.steps !== this.#state?.steps) this.#steppedMs = this.env.clock.monotonicMs();
    this.#state = state;
    this.#readMs = readMs;
    return state;
  }
}

/** Returns 256 random bits. Outside tests, `random` is cryptographically secure. */
const randomText = (random: Random): string =>
  Buffer.from(Array.from({ length: 32 }, () => Math.floor(random.next() * 256))).toString('base64url');
