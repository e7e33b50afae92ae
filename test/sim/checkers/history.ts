/**
 * Checks the responses to clients against the log.
 *
 * D3AcknowledgedIsKept: an acknowledged command is in the log and stays there. AnswersAreCanonical: its answer matches the log.
 * RealTimeOrder: a command that began after another had finished is later in the log.
 *
 * D10Reads: a read shows the state at one position, which is as fresh as its level promises. A scan is as fresh, and shows each
 * key of its range once and in order. AgeIsTrue: a read includes every write that was known to be complete before the time that
 * it reports.
 *
 * UnknownIsSettled: the outcome that is later reported for an unknown command is the true one. SoldOutIsTrue: a refusal that is
 * not logged was true at some instant of its call.
 */

import type { AsOf, ReadLevel } from '../../../src/client/call-options.js';
import type { pb } from '../../../src/proto/index.js';
import { compareKeys, plainKey } from '../../../src/proto/keys.js';
import { keyScope, type Operation, type Outcome, scopeOf } from '../workload/operation.js';
import type { Checker, SimEvent, World } from '../world.js';
import type { BookedOrder, BookedRun } from './booked-run.js';
import { type Books, runName, runOf } from './books.js';
import type { Canon, CanonEntry, CanonListener } from './canon.js';
import { type KvBooks, keyOf } from './kv-books.js';
import type { Lineage } from './lineage.js';
import { type RunPast, summaryOf, type Watch } from './run-past.js';
import { describeTxn } from './txn-model.js';

type Scan = Extract<Operation, { type: 'scan' }>;

interface Logged {
  readonly group: number;
  readonly index: number;
  readonly answer: pb.Answer.$Properties;
}

/** The log position of each request id: the entry in which the request first succeeded or was rejected. */
export class Places implements CanonListener {
  readonly #places = new Map<string, Logged>();

  of(scope: string, caller: string, requestId: string): Logged | undefined {
    return this.#places.get(`${scope}/${caller}/${requestId}`);
  }

  entry({ group, index, commands }: CanonEntry): void {
    for (const { caller, command, answer } of commands) {
      if (
        command === undefined ||
        command.getOutcome ||
        answer.unrecorded === true ||
        answer.repeated === true
      )
        continue;
      const reason = answer.refusal?.reason ?? '';
      if (reason === 'REQUEST_ID_REUSED' || reason === 'REQUEST_EXPIRED') continue;
      const key = keyOf(command);
      const run = runOf(command);
      const scope = key !== undefined ? keyScope(key) : run === undefined ? undefined : runName(run);
      if (scope !== undefined)
        this.#places.set(`${scope}/${caller}/${command.requestId}`, { group, index, answer });
    }
  }
}

interface Open {
  readonly client: string;
  readonly operation: Operation;
  /** For each group, the highest position that had been acknowledged to any client when the call began. */
  readonly floors: ReadonlyMap<number, number>;
  /** For each group, the highest position that this client had seen when the call began. */
  readonly seen: ReadonlyMap<number, number>;
  readonly watch: Watch | undefined;
  readonly calledMs: number;
  /** For a call that reads an order back: the order's tickets according to the log when the call began. */
  readonly booked: string | undefined;
}

/** Extracts the caller from `caller` or `caller#connection`. Each connection of a caller has its own session. */
const callerOf = (client: string): string => client.split('#', 1)[0] ?? client;

export class History implements Checker {
  readonly name = 'History';
  readonly #open = new Map<number, Open>();
  readonly #acknowledged = new Map<number, number>();
  /** For each group, when each position was acknowledged. Both times and positions ascend. */
  readonly #told = new Map<number, { readonly atMs: number; readonly index: number }[]>();
  readonly #sessions = new Map<string, Map<number, number>>();
  readonly #claims: {
    readonly scope: string;
    readonly caller: string;
    readonly requestId: string;
    readonly said: string;
  }[] = [];
  #world: World | undefined;

  constructor(
    private readonly canon: Canon,
    private readonly lineage: Lineage,
    private readonly places: Places,
    private readonly books: Books,
    private readonly kv: KvBooks,
    private readonly past: RunPast,
  ) {}

  begin(world: World): void {
    this.#world = world;
  }

  #fail(property: string, message: string): void {
    this.#world?.fail(property, message);
  }

  see(event: SimEvent): void {
    if (event.kind === 'call') this.#call(event.client, event.call, event.detail as Operation);
    else if (event.kind === 'return') {
      const open = this.#open.get(event.call);
      this.#open.delete(event.call);
      open?.watch?.close();
      if (open !== undefined) this.#return(open, event.outcome, event.detail ?? {});
    }
  }

  #call(client: string, call: number, operation: Operation): void {
    const seen = this.#sessions.get(client) ?? new Map<number, number>();
    let watch: Watch | undefined;
    if (operation.type === 'buy') {
      const { trip, passengers } = operation;
      watch = this.past.watch(scopeOf(operation), operation.class, trip.from, trip.to, passengers.length);
    }
    this.#open.set(call, {
      client,
      operation,
      booked: operation.type === 'readBack' ? this.#booked(operation.reference) : undefined,
      calledMs: this.#world?.nowMs ?? 0,
      floors: new Map(this.#acknowledged),
      seen: new Map(seen),
      watch,
    });
  }

  #return(open: Open, outcome: string, detail: Outcome): void {
    const { operation } = open;
    if (operation.type === 'get' || operation.type === 'run') {
      if (outcome === 'ok') this.#read(open, detail);
    } else if (operation.type === 'scan') {
      if (outcome === 'ok') this.#scanned(open, operation, detail.pairs ?? []);
    } else if (operation.type === 'settle') {
      if (outcome === 'ok' && detail.settled !== undefined) this.#settled(open, operation, detail.settled);
    } else if (operation.type === 'readBack') {
      this.#readBack(open, operation, outcome, detail);
    } else {
      this.#command(open, operation, outcome, detail);
    }
  }

  // --- commands ---

  #command(open: Open, operation: Operation, outcome: string, detail: Outcome): void {
    const caller = callerOf(open.client);
    const scope = scopeOf(operation);
    const fresh = 'fresh' in operation && operation.fresh;
    const requestId = detail.requestId ?? ('requestId' in operation ? operation.requestId : undefined) ?? '';
    const logged = this.places.of(scope, caller, requestId);
    if (outcome !== 'ok') {
      this.#refused(open, operation, outcome, logged);
      return;
    }
    if (requestId === '') return; // the SDK generated the id, and returns it only for a purchase
    if (logged === undefined) {
      this.#fail(
        'D3AcknowledgedIsKept',
        `${caller} was told that ${operation.type} ${requestId} is done; no log has it`,
      );
      return;
    }
    const { group, index, answer } = logged;
    const expected = describe(answer);
    const told = toldOf(operation, detail);
    if (told !== undefined && expected !== told)
      this.#fail(
        'AnswersAreCanonical',
        `${caller}, ${operation.type} ${requestId}: told ${told}, the log says ${expected}`,
      );
    const floor = this.lineage.floor(scope, open.floors);
    if (fresh && index < floor)
      this.#fail(
        'RealTimeOrder',
        `${caller}, ${operation.type} ${requestId} began after position ${floor} was acknowledged and stands at ${index}`,
      );
    this.#saw(open.client, group, index);
  }

  #refused(open: Open, operation: Operation, outcome: string, logged: Logged | undefined): void {
    if (operation.type !== 'buy') return;
    if (outcome === 'SOLD_OUT' && logged === undefined && open.watch?.wasSoldOut === false)
      this.#fail(
        'SoldOutIsTrue',
        `${open.client} was told SOLD_OUT, in no log, and at no instant of the call were too few seats left`,
      );
    const done = logged !== undefined && !logged.answer.refusal;
    if (done && outcome === 'SOLD_OUT')
      this.#fail(
        'AnswersAreCanonical',
        `${open.client} was told SOLD_OUT and owns the order that the log has at ${logged.index}`,
      );
  }

  #saw(client: string, group: number, index: number): void {
    if (index > (this.#acknowledged.get(group) ?? 0))
      this.#told.set(group, [...(this.#told.get(group) ?? []), { atMs: this.#world?.nowMs ?? 0, index }]);
    this.#acknowledged.set(group, Math.max(index, this.#acknowledged.get(group) ?? 0));
    const session = this.#sessions.get(client) ?? new Map<number, number>();
    session.set(group, Math.max(index, session.get(group) ?? 0));
    this.#sessions.set(client, session);
  }

  // --- reads ---

  #read(open: Open, detail: Outcome): void {
    const { operation, client } = open;
    if (operation.type !== 'get' && operation.type !== 'run') return;
    const { asOf } = detail;
    if (asOf === undefined) {
      if (operation.type === 'get') this.#checkValue(open, operation.key, operation.level, undefined);
      return;
    }
    const { group, index } = asOf;
    const scope = scopeOf(operation);
    this.lineage.read(scope, group, index);
    const floor = this.lineage.floor(scope, operation.level === 'linearizable' ? open.floors : open.seen);
    if (operation.level !== 'stale' && index < floor)
      this.#fail(
        'D10Reads',
        `a ${operation.level} read of ${client} on ${asOf.nodeId} shows position ${index}; ${floor} was known before it began`,
      );
    this.#checkAge(open, scope, asOf);
    const shown = operation.type === 'get' ? detail.value : detail.detail && summaryOf(detail.detail);
    const expected = operation.type === 'get' ? this.kv.at(operation.key, index) : this.past.at(scope, index);
    if (index <= this.canon.highest(group) && shown !== expected)
      this.#fail(
        'D10Reads',
        `${client} read ${scope} at ${index} on ${asOf.nodeId} as ${shown}; it was ${expected}`,
      );
    if (operation.level === 'linearizable') this.#saw(client, group, index);
    else {
      const session = this.#sessions.get(client) ?? new Map<number, number>();
      session.set(group, Math.max(index, session.get(group) ?? 0));
      this.#sessions.set(client, session);
    }
  }

  /** Checks the age that a read reports. The response was made after the call began, so counting back from the call is safe. */
  #checkAge({ client, calledMs }: Open, scope: string, { index, ageMs, nodeId }: AsOf): void {
    const sinceMs = calledMs - ageMs * (1 + DRIFT_MAX) - 1;
    const known = new Map<number, number>();
    for (const [group, told] of this.#told)
      known.set(group, told.findLast(({ atMs }) => atMs < sinceMs)?.index ?? 0);
    const floor = this.lineage.floor(scope, known);
    if (index < floor)
      this.#fail(
        'AgeIsTrue',
        `${client} read ${scope} at ${index} on ${nodeId}, which called it ${ageMs} ms old; ${floor} was known ${Math.round(calledMs - sinceMs)} ms before the call`,
      );
  }

  /** Checks a read that reports no position. The result must match the key in one of the states that the read level allows. */
  #checkValue(open: Open, key: string, level: ReadLevel, shown: string | undefined): void {
    const known = level === 'linearizable' ? open.floors : open.seen;
    const floor = level === 'stale' ? 0 : this.lineage.floor(keyScope(key), known);
    const values = this.kv.between(key, floor, Number.POSITIVE_INFINITY);
    if (!values.includes(shown))
      this.#fail(
        'D10Reads',
        `a ${level} ${open.operation.type} of ${open.client} found ${shown === undefined ? `no ${key}` : `${key} as ${shown}`}; from ${floor} on it held ${values.join(', ')}`,
      );
  }

  /** Checks each key of a scan separately, because each page of a scan may be read at a different position. */
  #scanned(open: Open, { from, to, limit, level }: Scan, pairs: NonNullable<Outcome['pairs']>): void {
    const keys = pairs.map(([key]) => key);
    const isAsked = (key: string): boolean => !isBefore(key, from) && (to === '' || isBefore(key, to));
    const ascends = keys.every((key, at) => at === 0 || isBefore(keys[at - 1] ?? '', key));
    if (!ascends || keys.length > limit || !keys.every(isAsked))
      this.#fail(
        'D10Reads',
        `${open.client} scanned ${limit} keys from "${from}" to "${to}" and got ${keys.join(', ')}`,
      );
    const last = keys.length === limit ? keys.at(-1) : undefined;
    const shown = new Map(pairs);
    for (const key of new Set([...keys, ...this.kv.keys()]))
      if (isAsked(key) && (last === undefined || !isBefore(last, key)))
        this.#checkValue(open, key, level, shown.get(key));
  }

  // --- unknown outcomes and final checks ---

  #settled(open: Open, { scope, requestId }: { scope: string; requestId: string }, said: string): void {
    const caller = callerOf(open.client);
    this.#claims.push({ scope, caller, requestId, said });
    this.#checkClaim(scope, caller, requestId, said);
  }

  #checkClaim(scope: string, caller: string, requestId: string, said: string): void {
    const logged = this.places.of(scope, caller, requestId);
    const is = logged === undefined ? 'never' : logged.answer.refusal ? 'refused' : 'done';
    if (is !== said)
      this.#fail(
        'UnknownIsSettled',
        `${caller} was told that ${requestId} came to "${said}"; by the log it is "${is}"`,
      );
  }

  /** Checks the linearizable read of an acknowledged order. It must show a state that the order had at some point during the call. */
  #readBack(
    open: Open,
    { reference, bought }: { reference: string; bought: { tickets: readonly unknown[] } },
    outcome: string,
    detail: Outcome,
  ): void {
    const forgotten = outcome === 'ORDER_NOT_FOUND' && this.#order(reference)?.mayBeForgotten === true;
    if ((outcome === 'ORDER_NOT_FOUND' && !forgotten) || outcome === 'RUN_NOT_FOUND')
      this.#fail('D3AcknowledgedIsKept', `order ${reference} was acknowledged, and is gone: ${outcome}`);
    const { order } = detail;
    if (outcome !== 'ok' || order === undefined) return;
    const seats = (tickets: readonly unknown[]): string =>
      (tickets as { passengerId: string; coach: number; seat: string }[])
        .map(({ passengerId, coach, seat }) => `${passengerId} ${coach}-${seat}`)
        .join(', ');
    if (seats(order.tickets) !== seats(bought.tickets))
      this.#fail(
        'D3AcknowledgedIsKept',
        `order ${reference} had ${seats(bought.tickets)}, and has ${seats(order.tickets)}`,
      );
    const booked = this.#booked(reference);
    const states = order.tickets.map(({ state }) => state).join();
    if (booked !== undefined && booked !== states && open.booked !== states)
      this.#fail(
        'D3AcknowledgedIsKept',
        `the tickets of ${reference} are ${states}; by the log they are ${booked}`,
      );
  }

  #booked(reference: string): string | undefined {
    return this.#order(reference)
      ?.tickets.map(({ state }) => state)
      .join();
  }

  #order(reference: string): BookedOrder | undefined {
    const [line, train, date, id] = reference.split('/');
    const run: BookedRun | undefined = this.books.runs.get(`${line}/${train}/${date}`);
    for (const [key, order] of run?.orders ?? []) if (key.endsWith(`/${id}`)) return order;
    return undefined;
  }

  finish(): void {
    for (const { scope, caller, requestId, said } of this.#claims)
      this.#checkClaim(scope, caller, requestId, said);
  }
}

/** The largest fraction by which a node's clock may run slow. */
const DRIFT_MAX = 0.1;

const isBefore = (a: string, b: string): boolean => compareKeys(plainKey(a), plainKey(b)) < 0;

function describe({ order, kv }: pb.Answer.$Properties): string {
  if (order)
    return (order.tickets ?? [])
      .map(({ passengerId, coach, seat }) => `${passengerId} ${coach}-${seat}`)
      .join(', ');
  if (kv?.txn) return describeTxn(kv.txn);
  return kv?.value ? Buffer.from(kv.value).toString('latin1') : `found: ${kv?.found === true}`;
}

/**
 * Formats the SDK's result as `describe` formats a logged answer. Returns undefined if the result has too little detail to
 * compare.
 */
function toldOf(operation: Operation, { order, counter, found, txn }: Outcome): string | undefined {
  if (txn !== undefined) return describeTxn(txn);
  if (order !== undefined)
    return order.tickets.map(({ passengerId, coach, seat }) => `${passengerId} ${coach}-${seat}`).join(', ');
  if (operation.type === 'decrement') return String(counter);
  return operation.type === 'delete' ? `found: ${found === true}` : undefined;
}
