/**
 * An independent model of the plain keys, built from commands and answers. KvSequential: each answer is that of a map that runs
 * the commands in log order. It keeps each key's history for the checkers of reads.
 * RevisionsRise: each write of a key has a higher revision than the one before. KeysExpireOnTime: a key has the expiry that its last
 * put or renewal gave it. The model deletes the key in the first entry from that time on, so any other expiry changes a later answer.
 * LocksPassInOrder: a key that is deleted or expires passes to its first live waiter, with the expiry of that waiter's ticket.
 * From entry format 20, the TTLs of keys and tickets that began after the time to which a group is set back begin again.
 */
import type { pb } from '../../../src/proto/index.js';
import { TTL_ENTRY_FORMAT } from '../../../src/proto/versions.js';
import type { Fail } from './books.js';
import type { CanonCommand, CanonEntry, CanonListener } from './canon.js';
import { signature } from './request-ids.js';
import { startsAt } from './scopes.js';
import {
  describePlaces,
  describeTxn,
  expiryAt,
  liveWaiters,
  type ModelKey,
  modelTxn,
  text,
} from './txn-model.js';

interface Version extends ModelKey {
  readonly index: number;
}

interface Recorded {
  readonly body: string;
  readonly answer: string;
  notAfterMs: number;
}

/**
 * No answer has the revision at which an expired lock passes to a waiter. Until one shows it, the model adds this to the revision
 * before, so that it is higher than that one and equal to none.
 */
const UNSEEN = 0.5;

const ABSENT: ModelKey = { value: undefined, revision: 0, expiresMs: 0 };

/** The key under which the command's request id is recorded. */
export function keyOf(command: pb.Command.$Properties): string | undefined {
  const { kvPut, kvDelete, kvCompareAndSet, kvDecrement, kvTxn, kvDeletePage } = command;
  if (kvDeletePage) return kvDeletePage.keys?.[0] ?? '';
  const first = kvTxn?.conditions?.[0] ?? kvTxn?.success?.[0] ?? kvTxn?.failure?.[0];
  const body = kvPut ?? kvDelete ?? kvCompareAndSet ?? kvDecrement ?? first;
  return body ? (body.key ?? '') : undefined;
}

export class KvBooks implements CanonListener {
  readonly #past = new Map<string, Version[]>();
  readonly #requests = new Map<string, Recorded>();
  /** The group of each key that has an expiry. */
  readonly #expiring = new Map<string, number>();
  /** The time of each group that stores TTLs. */
  readonly #ttlGroups = new Map<number, number>();

  constructor(private readonly fail: Fail) {}

  /** Every key that has ever had a value. */
  keys(): Iterable<string> {
    return this.#past.keys();
  }

  /** Returns the key's value at a log index, or undefined if it had none. */
  at(key: string, index: number): string | undefined {
    let value: string | undefined;
    for (const version of this.#past.get(key) ?? []) {
      if (version.index > index) break;
      value = version.value;
    }
    return value;
  }

  /** All values that the key has had from one position to another. */
  between(key: string, from: number, to: number): (string | undefined)[] {
    const values = [this.at(key, from)];
    for (const { index, value } of this.#past.get(key) ?? [])
      if (index > from && index <= to) values.push(value);
    return values;
  }

  entry(entry: CanonEntry): void {
    if (entry.nowMs < (this.#ttlGroups.get(entry.group) ?? 0)) this.#restartTtls(entry);
    if (entry.format >= TTL_ENTRY_FORMAT || this.#ttlGroups.has(entry.group))
      this.#ttlGroups.set(entry.group, entry.nowMs);
    for (const [key, group] of this.#expiring) {
      const { revision, expiresMs, waiters } = this.#latest(key);
      if (group === entry.group && expiresMs <= entry.nowMs)
        this.#set(entry, key, { ...ABSENT, revision, waiters }, Math.floor(revision) + UNSEEN);
    }
    for (const sent of entry.commands) {
      const key = sent.command === undefined ? undefined : keyOf(sent.command);
      if (key !== undefined && sent.answer.unrecorded !== true) this.#follow(entry, key, sent);
      else if (key !== undefined && !sent.answer.refusal) this.#followUnrecorded(entry, key, sent);
      else if (sent.command?.getOutcome?.key && !sent.answer.refusal)
        this.#asked(entry, sent.command.getOutcome, sent);
    }
    const { split } = entry;
    if (split === undefined) return;
    if (this.#ttlGroups.has(entry.group)) this.#ttlGroups.set(split.child, entry.nowMs);
    for (const [key, group] of this.#expiring)
      if (group === entry.group && startsAt(split.key, `key ${key}`)) this.#expiring.set(key, split.child);
  }

  #restartTtls({ group, index, nowMs }: CanonEntry): void {
    for (const [key, home] of this.#expiring) {
      if (home !== group) continue;
      const known = this.#latest(key);
      const restarted = { expiresMs: expiryAt(known, nowMs), waiters: liveWaiters(known, nowMs) };
      this.#past.get(key)?.push({ ...known, ...restarted, index });
    }
  }

  #asked({ nowMs }: CanonEntry, asked: pb.GetOutcome.$Properties, { caller, answer }: CanonCommand): void {
    const id = `${asked.key}/${caller}/${asked.askedRequestId}`;
    const found = answer.asked ?? {};
    const known = this.#requests.get(id);
    const reason = found.refusal?.reason ?? '';
    if (reason === 'REQUEST_EXPIRED') return;
    if (reason === 'ABANDONED') {
      if (known !== undefined && known.body !== '' && nowMs <= known.notAfterMs)
        this.fail('D4Idempotency', `${id} was answered ${known.answer}, its outcome is ABANDONED`);
      this.#requests.set(id, { body: '', answer: '', notAfterMs: nowMs + 15 * 60_000 });
    } else if (signature(found) !== known?.answer) {
      this.fail('D4Idempotency', `${id} was answered ${known?.answer}, its outcome is ${signature(found)}`);
    }
  }

  #follow(entry: CanonEntry, key: string, { caller, command, body, answer }: CanonCommand): void {
    const id = `${key}/${caller}/${command?.requestId}`;
    const reason = answer.refusal?.reason ?? '';
    const known = this.#requests.get(id);
    if (reason === 'REQUEST_EXPIRED') return;
    if (known !== undefined && (answer.repeated === true || entry.nowMs <= known.notAfterMs)) {
      known.notAfterMs = Math.max(known.notAfterMs, command?.notAfterMs ?? 0);
      const expected =
        known.body === '' ? 'ABANDONED' : known.body === body ? known.answer : 'REQUEST_ID_REUSED';
      if (expected !== (known.body === body ? signature(answer) : reason))
        this.fail('D4Idempotency', `${id} should be answered ${expected}, and is ${signature(answer)}`);
      return;
    }
    if (answer.repeated === true || reason === 'REQUEST_ID_REUSED')
      this.fail('D4Idempotency', `${id} is answered ${reason || 'as a repetition'}, and was never used`);
    const notAfterMs = command?.notAfterMs ?? 0;
    this.#requests.set(id, { body, answer: signature(answer), notAfterMs });
    if (command?.kvTxn) this.#transact(entry, command.kvTxn, answer);
    else if (command?.kvDeletePage) this.#deletePage(entry, command.kvDeletePage.keys ?? [], answer);
    else this.#effect(entry, key, command ?? {}, answer);
  }

  /** Follows a write of a buyer's list. Its retry succeeds without a second write if the key still has its value. */
  #followUnrecorded(entry: CanonEntry, key: string, { command, answer }: CanonCommand): void {
    const isRetry = !answer.kv?.revision && this.#latest(key).value === text(command?.kvCompareAndSet?.value);
    if (!isRetry) this.#effect(entry, key, command ?? {}, answer);
  }

  #deletePage(entry: CanonEntry, keys: readonly string[], { refusal, kv }: pb.Answer.$Properties): void {
    const reached = new Set(keys.slice(0, keys.length - (kv?.keysLeft ?? 0)));
    const found = [...reached].filter((key) => this.#latest(key).value !== undefined);
    const got = refusal?.reason ?? kv?.deleted ?? 0;
    if (got !== found.length)
      this.fail('KvSequential', `deleting ${keys.join()} should give ${found.length}, not ${got}`);
    for (const key of found) {
      const waiters = liveWaiters(this.#latest(key), entry.nowMs);
      this.#write(entry, key, { ...ABSENT, revision: kv?.revision ?? 0, waiters });
    }
  }

  #transact(entry: CanonEntry, txn: pb.KvTxn.$Properties, { refusal, kv }: pb.Answer.$Properties): void {
    this.#learnRevisions(entry, txn, kv ?? {});
    const { outcome, expiries, places, changes } = modelTxn(
      txn,
      (key) => this.#latest(key),
      entry.nowMs,
      kv?.revision ?? 0,
      this.#ttlGroups.has(entry.group),
    );
    const gotPlaces = describePlaces(kv?.txn?.results ?? []);
    if (txn.success?.some(({ acquire }) => acquire) && gotPlaces !== places)
      this.fail(
        'LocksPassInOrder',
        `${JSON.stringify(txn)} should give the places ${places}, not ${gotPlaces}`,
      );
    const got = refusal?.reason ?? describeTxn(kv?.txn ?? {});
    if (got !== outcome)
      this.fail('KvSequential', `${JSON.stringify(txn)} should give ${outcome}, not ${got}`);
    const reported = (kv?.txn?.results ?? []).map(({ expiresMs }) => expiresMs ?? 0).join();
    if (reported !== expiries.join())
      this.fail(
        'KeysExpireOnTime',
        `${JSON.stringify(txn)} should report the expiries ${expiries.join()}, not ${reported}`,
      );
    for (const [key, next] of changes) {
      if (next.isWritten) this.#write(entry, key, next);
      else this.#set(entry, key, next);
    }
  }

  /** Replaces an UNSEEN revision with the one that a transaction shows, provided that it is higher. */
  #learnRevisions(entry: CanonEntry, txn: pb.KvTxn.$Properties, kv: pb.KvAnswer.$Properties): void {
    const { succeeded, results } = kv.txn ?? {};
    const operations = (succeeded ? txn.success : txn.failure) ?? [];
    const shown = [
      ...(succeeded ? (txn.conditions ?? []).filter(({ operator }) => !operator) : []),
      ...operations.map(({ key }, at) => ({ key, revision: results?.[at]?.revision })),
    ];
    for (const { key, revision } of shown) {
      const known = this.#latest(key ?? '');
      if (known.revision % 1 === UNSEEN && revision && revision > known.revision && revision !== kv.revision)
        this.#set(entry, key ?? '', { ...known, revision });
    }
  }

  #effect(
    entry: CanonEntry,
    key: string,
    command: pb.Command.$Properties,
    { refusal, kv }: pb.Answer.$Properties,
  ): void {
    const { value: present, expiresMs } = this.#latest(key);
    const waiters = liveWaiters(this.#latest(key), entry.nowMs);
    const { kvPut, kvDelete, kvCompareAndSet: cas, kvDecrement } = command;
    const expect = (reason: string, value: string | undefined, next: string | undefined): void => {
      const got = `${refusal?.reason ?? ''}/${kv?.value ? text(kv.value) : ''}`;
      if (got !== `${reason}/${value ?? ''}`)
        this.fail(
          'KvSequential',
          `${key} holds ${present}; ${JSON.stringify(command)} should give ${reason}/${value}, not ${got}`,
        );
      if (reason === '')
        this.#write(entry, key, {
          value: next,
          revision: kv?.revision ?? 0,
          expiresMs: kvDecrement ? expiresMs : 0,
          waiters,
        });
    };
    if (kvPut) expect('', undefined, text(kvPut.value));
    else if (kvDelete) {
      if (kv?.found !== (present !== undefined))
        this.fail('KvSequential', `${key} holds ${present}, and its delete says found: ${kv?.found}`);
      expect('', undefined, undefined);
    } else if (cas) {
      const matches = cas.expectAbsent ? present === undefined : present === text(cas.expected);
      if (matches) expect('', undefined, cas.remove ? undefined : text(cas.value));
      else expect('CAS_MISMATCH', present, present);
    } else if (kvDecrement) {
      if (present === undefined) {
        expect('KEY_NOT_FOUND', undefined, undefined);
        return;
      }
      if (!/^-?\d{1,16}$/.test(present)) {
        expect('NOT_A_NUMBER', undefined, present);
        return;
      }
      const next = Number(present) - (kvDecrement.by ?? 0);
      if (next < (kvDecrement.floor ?? 0)) expect('BELOW_FLOOR', present, present);
      else expect('', String(next), String(next));
    }
  }

  #latest(key: string): ModelKey {
    return this.#past.get(key)?.at(-1) ?? ABSENT;
  }

  #write(entry: CanonEntry, key: string, next: ModelKey): void {
    const { value, revision } = this.#latest(key);
    if (value === undefined && next.value === undefined) return;
    if (revision > 0 && next.revision <= revision)
      this.fail('RevisionsRise', `${key} was written at revision ${next.revision} after ${revision}`);
    this.#set(entry, key, next);
  }

  /** @param revision the revision of the key if it passes to a waiter */
  #set({ group, index, nowMs }: CanonEntry, key: string, left: ModelKey, revision = left.revision): void {
    const [first, ...waiters] = left.value === undefined ? liveWaiters(left, nowMs) : [];
    const ended = left.value === undefined ? { ...left, waiters: [] } : left;
    const next = first
      ? { value: first.value, revision, expiresMs: first.expiresMs, holder: first.ticket, waiters }
      : ended;
    if (next.expiresMs > 0) this.#expiring.set(key, group);
    else this.#expiring.delete(key);
    const past = this.#past.get(key) ?? [];
    const before = this.#latest(key);
    const fresh = this.#ttlGroups.has(group) && next.expiresMs > 0 ? next.expiresMs - nowMs : undefined;
    const own = next.expiresMs === before.expiresMs ? before.ttlMs : fresh;
    past.push({ ...next, ttlMs: first ? first.ttlMs : own, index });
    this.#past.set(key, past);
  }
}
