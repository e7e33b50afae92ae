/** The buyers of the rush, with their tokens and the record of what each has seen. */
import { createPrivateKey, type KeyObject, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Rig } from '../../rig.js';

export interface RushPlan {
  readonly buyers: number;
  readonly seats: number;
  /** The late people arrive during this time after the opening. */
  readonly lateMs: number;
  /** The room's highest admission rate, in buyers per second. If absent, the room's default applies. */
  readonly rateMax?: number;
  /** The target for the share of the seats that the scripts win. They win more on a machine that answers the polls late. */
  readonly scriptShareMax?: number;
}

export const ROOM = 'rush';
export const CLASS = 'second';
const TOKEN_LIFE_S = 3_600;

export class Buyer {
  readonly name: string;
  readonly isScript: boolean;
  /** Whether the buyer joined in time for the lottery. */
  isEarly = false;
  /** The place in the queue, once the buyer knows it. */
  place: number | undefined;
  /** What the buyer saw, with the time in milliseconds since the epoch. */
  readonly story: { readonly atMs: number; readonly text: string }[] = [];
  #token: string | undefined;

  constructor(
    readonly number: number,
    private readonly tokenKey: KeyObject,
  ) {
    this.isScript = number % 10 === 0;
    this.name = `${this.isScript ? 'script' : 'person'}-${number}`;
  }

  /** A token with the role `buyer`, as an identity provider would issue it. */
  get token(): string {
    if (this.#token !== undefined) return this.#token;
    const claims = {
      sub: this.name,
      role: 'buyer',
      aud: 'test',
      exp: Math.round(Date.now() / 1_000) + TOKEN_LIFE_S,
    };
    const text = [{ alg: 'EdDSA' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    this.#token = `${text}.${sign(null, Buffer.from(text), this.tokenKey).toString('base64url')}`;
    return this.#token;
  }

  sees(text: string): void {
    this.story.push({ atMs: Date.now(), text });
  }
}

export class Crowd {
  readonly buyers: readonly Buyer[];
  /** The buyers who have seen their ticket, in that order. */
  readonly winners: Buyer[] = [];
  readonly counts = { joined: 0, ordered: 0, cancelled: 0 };
  /** The refusals and failures that buyers have met, by what they tried and the reason. */
  readonly refusals = new Map<string, number>();
  /** The events that must not happen, such as an order before its turn. */
  readonly wrong: string[] = [];
  isOver = false;

  constructor(
    size: number,
    private readonly rig: Rig,
  ) {
    const key = createPrivateKey(readFileSync(join(rig.directory, 'certs', 'token.key')));
    this.buyers = Array.from({ length: size }, (_, number) => new Buyer(number, key));
  }

  /** Runs one buyer in the background. */
  begin(buyer: Buyer, behaviour: Promise<void>): void {
    behaviour.catch((error: unknown) => {
      if (!this.isOver) this.wrong.push(`${buyer.name} failed: ${String(error)}`);
    });
  }

  refused(what: string, reason: string): void {
    if (this.isOver) return; // The end of the rush aborts the calls in progress.
    const key = `${what}: ${reason}`;
    this.refusals.set(key, (this.refusals.get(key) ?? 0) + 1);
  }

  won(buyer: Buyer, reference: string): void {
    this.winners.push(buyer);
    const times = { dueMs: Date.now(), startMs: Date.now(), endMs: Date.now(), slowestCallMs: 0 };
    const order = { reference, state: 'sold', seats: [] };
    this.rig.record([
      { kind: 'order', id: buyer.name, caller: buyer.name, line: '', ...times, outcome: 'ok', order },
    ]);
  }
}
