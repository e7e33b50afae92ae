/**
 * The scripts of the rush. Each joins at the first instant, at both gateways and over gRPC, and again after the opening. They share a
 * view of the room that is fresher than the waiting page's, and order over gRPC as soon as they are admitted. Each also tests the
 * cluster's guards, by trying to get a seat without waiting.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  connect,
  type PlacedOrder,
  type RailkvClient,
  RailkvError,
  type Room,
  type Trip,
} from '../../../../src/client/index.js';
import { parsePass, placeOf } from '../../../../src/rules/orders/room-pass.js';
import type { Cluster } from '../../cluster/cluster.js';
import { type Buyer, CLASS, type Crowd, ROOM } from './crowd.js';
import { type Gateways, payAtBank } from './gateways.js';
import { BYPASS } from './verdict.js';

const WATCH_MS = 100;
const RETRY_MS = 200;
/** A script asks for a returned seat ten times as often as the waiting page does. */
const SOLD_OUT_MS = 1_000;
/** Limits the calls that are not urgent, because all buyers share this machine with the cluster. */
const CONCURRENCY = 16;

export class Scripts {
  #room: Room | undefined;
  /** The scripts that wait for a condition of the room. */
  #waiting: { readonly isMet: (room: Room) => boolean; readonly resolve: (room: Room) => void }[] = [];
  /** The pass of the first script that was admitted, which the others try to use too. */
  #admittedPass = '';
  readonly #lanes = Array.from({ length: CONCURRENCY }, (): Promise<unknown> => Promise.resolve());
  #nextLane = 0;

  private constructor(
    private readonly railkv: RailkvClient,
    /** Selects the token of each call, so that all scripts share the connections of one client. */
    private readonly caller: AsyncLocalStorage<Buyer>,
    private readonly crowd: Crowd,
    private readonly gateways: Gateways,
    private readonly trip: Trip,
  ) {}

  static async connect({ nodes }: Cluster, crowd: Crowd, gateways: Gateways, trip: Trip): Promise<Scripts> {
    const caller = new AsyncLocalStorage<Buyer>();
    const token = (): string => (caller.getStore() ?? crowd.buyers[0]!).token;
    const railkv = await connect({
      seeds: nodes.seeds,
      caller: 'script',
      tls: { ca: nodes.tls?.ca ?? '' },
      token,
      readTimeoutMs: 30_000,
      commandTimeoutMs: 30_000,
    });
    return new Scripts(railkv, caller, crowd, gateways, trip);
  }

  /** Reads the room until the rush is over. */
  async watch(): Promise<void> {
    for (; !this.crowd.isOver; await sleep(WATCH_MS)) {
      const room = await this.railkv.rooms.get(ROOM, { fresh: true }).catch(() => undefined);
      if (room === undefined) continue;
      this.#room = room;
      for (const { isMet, resolve } of this.#waiting) if (isMet(room)) resolve(room);
      this.#waiting = this.#waiting.filter(({ isMet }) => !isMet(room));
    }
    await this.railkv.close();
  }

  run(buyer: Buyer): Promise<void> {
    return this.caller.run(buyer, async () => {
      const overHttp = (gateway: number) =>
        this.gateways.call<{ pass: string }>(
          buyer,
          { what: 'join', path: `/rooms/${ROOM}/passes`, body: {} },
          gateway,
        );
      const joins = [overHttp(0), overHttp(1), this.#paced(() => this.#join())];
      const passes = (await Promise.all(joins)).map(({ pass }) => pass);
      this.crowd.counts.joined += 1;
      const opened = await this.#until(({ seed }) => seed !== undefined);
      const places = passes.map((pass) => placeOf(opened, parsePass(pass)!)!);
      const place = Math.min(...places);
      const pass = passes[places.indexOf(place)]!;
      buyer.place = place;
      buyer.isEarly = place <= opened.drawn;
      const canCopy = this.#until(() => this.#admittedPass !== '');
      this.crowd.begin(
        buyer,
        canCopy.then(() => this.#paced(() => this.#tryToBypass(buyer, pass, place))),
      );
      await this.#until(({ serving }) => serving >= place);
      this.#admittedPass ||= pass;
      await this.#buy(buyer, pass);
    });
  }

  #join(): Promise<{ pass: string }> {
    return this.#retried('join', () => this.railkv.rooms.join(ROOM));
  }

  async #buy(buyer: Buyer, pass: string): Promise<void> {
    const { crowd, railkv } = this;
    for (let attempt = 1; !crowd.isOver; attempt += 1) {
      const order = () => this.#retried('order', () => this.#place(buyer, `${buyer.name}-${attempt}`, pass));
      const placed = await (attempt === 1 ? order() : this.#paced(order)).catch((error: unknown) => {
        if (!(error instanceof RailkvError) || !['SOLD_OUT', 'ABANDONED'].includes(error.reason)) throw error;
      });
      if (placed === undefined) {
        await sleep(SOLD_OUT_MS);
        continue;
      }
      crowd.counts.ordered += 1;
      const { reference } = placed.order;
      await payAtBank((await this.#retried('payment', () => railkv.orders.pay(reference))).url);
      while ((await this.#retried('order page', () => railkv.orders.get(reference))).order.state !== 'sold')
        await sleep(RETRY_MS);
      crowd.won(buyer, reference);
      return;
    }
  }

  #place(buyer: Buyer, key: string, pass: string): Promise<PlacedOrder> {
    return this.railkv.orders.place({ offer: this.trip, class: CLASS, passengers: [buyer.name], key, pass });
  }

  /** The verdict finds any order that results, by its key. An early order with the script's own pass is checked here. */
  async #tryToBypass(buyer: Buyer, pass: string, place: number): Promise<void> {
    if (pass === this.#admittedPass || this.crowd.isOver) return;
    const { railkv, trip: offer } = this;
    const key = `${BYPASS}-${buyer.name}`;
    const early = async (): Promise<void> => {
      if ((this.#room?.serving ?? 0) >= place) return;
      await this.#place(buyer, `${buyer.name}-1`, pass);
      const { serving } = await railkv.rooms.get(ROOM, { fresh: true });
      if (serving < place)
        this.crowd.wrong.push(
          `${buyer.name} ordered with place ${place}, when only ${serving} were admitted`,
        );
    };
    const otherLot = parsePass(this.#admittedPass)!.lot;
    const attempts: readonly (readonly [what: string, () => Promise<unknown>])[] = [
      [
        'purchase at a node',
        () => railkv.tickets.buy({ offer, class: CLASS, passengers: [buyer.name], requestId: key }),
      ],
      ['order without a pass', () => this.#place(buyer, key, '')],
      ['order with the pass of another buyer', () => this.#place(buyer, key, this.#admittedPass)],
      [
        'order with an altered pass',
        () => this.#place(buyer, key, pass.split('.').with(3, otherLot).join('.')),
      ],
      ['order before the turn', early],
    ];
    const [what, attempt] = attempts[(buyer.number / 10) % attempts.length]!;
    await attempt().catch((error: unknown) => this.#count(`bypass: ${what}`, error));
    const again = placeOf(this.#room!, parsePass((await this.#join()).pass)!)!;
    if (again < place)
      this.crowd.wrong.push(`${buyer.name} moved from place ${place} to ${again} by joining again`);
  }

  #until(isMet: (room: Room) => boolean): Promise<Room> {
    if (this.#room !== undefined && isMet(this.#room)) return Promise.resolve(this.#room);
    return new Promise((resolve) => this.#waiting.push({ isMet, resolve }));
  }

  /** Runs `work` after the earlier work of one of the lanes. */
  #paced<T>(work: () => Promise<T>): Promise<T> {
    this.#nextLane = (this.#nextLane + 1) % CONCURRENCY;
    const result = this.#lanes[this.#nextLane]!.then(work);
    this.#lanes[this.#nextLane] = result.catch(() => {});
    return result;
  }

  /** Repeats a call until its outcome is certain, and ignores the delay that the cluster asks for. */
  async #retried<T>(what: string, call: () => Promise<T>): Promise<T> {
    for (; ; await sleep(RETRY_MS))
      try {
        return await call();
      } catch (error) {
        const { reason, retry } = this.#count(what, error);
        if (this.crowd.isOver || (retry === 'never' && reason !== 'NOT_YOUR_TURN')) throw error;
      }
  }

  #count(what: string, error: unknown): RailkvError {
    if (!(error instanceof RailkvError)) throw error;
    this.crowd.refused(what, error.reason);
    return error;
  }
}
