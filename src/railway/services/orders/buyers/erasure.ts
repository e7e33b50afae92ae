/**
 * Erases a buyer's keys, as rules/cluster/service-records.ts lists them. The orders themselves stay until
 * their runs are retired, because they record seats and money.
 *
 * Without the contact the buyer gets no more notifications, and without the list the buyer's orders cannot be found by name. The
 * erasure is therefore refused, unless it is forced, while an order is unsettled. The check is not atomic with the deletion: a buyer
 * who orders or sets a contact at the same time gets a new list or contact.
 */

import { NOT_AFTER_MS_MAX } from '../../../../client/delivery/command.js';
import type { CallOptions, Order, RailkvClient } from '../../../../client/index.js';
import type { Clock } from '../../../../env/env.js';
import { RailkvError } from '../../../../proto/errors.js';
import type { pb } from '../../../../proto/index.js';
import { SERVICE_KEYS } from '../../../../proto/keys.js';
import { NO_CONTACT } from '../../../../proto/order-reports.js';
import { CALLER_SHAPE } from '../../../../proto/principal.js';
import { type ErasureRule, SERVICE_RECORDS } from '../../../../rules/cluster/service-records.js';
import { parseOrderReference } from '../../../../rules/orders/order-reference.js';
import { hasArrived } from '../../../../rules/trains/expected-times.js';
import { plural } from '../../../../text/format.js';
import { contactKey } from '../../contacts.js';
import { lossNotices } from '../../loss-notices.js';
import { DifferenceBook } from '../../payments/difference-book.js';
import { finishStep } from '../finish-step.js';
import { operationCall } from '../operation-call.js';
import { decodePage, encodeErasedPage, pageKey, pagesAround, parsePageKey } from './list-page.js';
import { decodeSavedPassengers, savedPassengersKey } from './saved-passengers.js';

/** The highest limit of `ledger.listOutbox`. */
const TASKS_MAX = 1_000;
/** The number of unsettled orders that a response names. */
const NAMED_MAX = 100;
/** It exceeds the lifetime of a command by a margin for the clocks. */
const ERASED_PAGE_MS = NOT_AFTER_MS_MAX + 60_000;

export interface ErasureParts {
  readonly railkv: Pick<RailkvClient, 'kv' | 'ledger'>;
  /** Reads an order, or returns undefined if it no longer exists. */
  readonly find: (reference: string, buyer: string, call: CallOptions) => Promise<Order | undefined>;
  readonly clock: Clock;
}

/** @throws RailkvError INVALID_REQUEST or BUYER_UNSETTLED, before anything is deleted */
export async function eraseBuyer(
  parts: ErasureParts,
  request: pb.EraseBuyerRequest,
  call: CallOptions,
): Promise<pb.BuyerErasure> {
  const buyer = request.buyer;
  if (!CALLER_SHAPE.test(buyer))
    throw new RailkvError(
      'INVALID_REQUEST',
      'the buyer name is invalid: use 1 to 64 printable ASCII characters without spaces',
      { metadata: { field: 'buyer' } },
    );
  const { kv } = parts.railkv;
  const linearizable = { ...call, read: 'linearizable' } as const;
  const pages = new Map<number, readonly string[]>();
  for await (const { key, value } of kv.scan({ ...linearizable, ...pagesAround(buyer) })) {
    const at = parsePageKey(key);
    if (at?.buyer === buyer)
      pages.set(at.page, decodePage(value)?.orders.map(({ reference }) => reference) ?? []);
  }
  const hadContact = (await kv.get(contactKey(buyer), linearizable)) !== undefined;
  const saved = decodeSavedPassengers((await kv.get(savedPassengersKey(buyer), linearizable))?.value);
  const unsettled = await findUnsettled(parts, buyer, pages.values(), call);
  const [first] = unsettled;
  if (!request.dryRun) {
    if (first !== undefined && !request.force)
      throw new RailkvError(
        'BUYER_UNSETTLED',
        `nothing was erased, because ${buyer} has ${plural(unsettled.length, 'unsettled order')}, such as ${first.reference} (${first.cause})`,
        { metadata: { ...first } },
      );
    // The caller's deadline does not apply from here on, because it would leave the buyer erased in part.
    const finish = <T>(step: () => Promise<T>): Promise<T> =>
      finishStep(parts.clock, operationCall(parts.clock, {}), step);
    for (const [name, rule] of Object.entries(SERVICE_RECORDS))
      for (const key of await finish(() => keysOf(kv, SERVICE_KEYS.from + name, rule, buyer, {})))
        await finish(() => kv.delete(key));
    await finish(() => eraseFirstPage(parts, buyer));
  }
  const references = new Set([...pages.values()].flat());
  const dates = [...references].map((reference) => parseOrderReference(reference)?.date ?? '');
  return {
    hadContact,
    savedPassengers: saved.length,
    listedOrders: references.size,
    lastRunDate: dates.sort().at(-1) ?? '',
    unsettledOrders: unsettled.length,
    unsettled: unsettled.slice(0, NAMED_MAX),
  };
}

/** Replaces page 0 with an empty one, which expires once every write that was sent before the erasure has expired. */
async function eraseFirstPage({ railkv: { kv }, clock }: ErasureParts, buyer: string): Promise<void> {
  await kv.put(pageKey(buyer, 0), encodeErasedPage(clock.wallMs()), { ttlMs: ERASED_PAGE_MS });
}

/** Returns the buyer's keys below a prefix that are deleted. */
async function keysOf(
  kv: RailkvClient['kv'],
  prefix: string,
  rule: ErasureRule,
  buyer: string,
  call: CallOptions,
): Promise<string[]> {
  const scan = async (
    start: string,
    isOwn: (key: string, value: Uint8Array) => boolean,
  ): Promise<string[]> => {
    const keys: string[] = [];
    for await (const { key, value } of kv.scan({
      ...call,
      from: start,
      to: `${start}\x7f`,
      read: 'linearizable',
    }))
      if (isOwn(key, value)) keys.push(key);
    return keys;
  };
  switch (rule) {
    case 'name':
      return [prefix + buyer];
    case 'name and id':
      return await scan(`${prefix}${buyer} `, () => true);
    case 'pages':
      // Page 0 is left for `eraseFirstPage`, because it records which other pages exist.
      return await scan(
        `${prefix}${buyer}/`,
        (key) => parsePageKey(key)?.buyer === buyer && key !== pageKey(buyer, 0),
      );
    case 'field':
      return await scan(
        prefix,
        (_key, value) => (JSON.parse(new TextDecoder().decode(value)) as { buyer?: string }).buyer === buyer,
      );
    case 'kept':
    case 'none':
      return [];
  }
}

/**
 * Checks every listed order, the oldest outbox tasks, which include orders that were bought without the order service, and the
 * records of reconciliation, which include orders that the store has lost.
 */
async function findUnsettled(
  { railkv, find, clock }: ErasureParts,
  buyer: string,
  pages: Iterable<readonly string[]>,
  call: CallOptions,
): Promise<{ readonly reference: string; readonly cause: string }[]> {
  const causes = new Map<string, string>();
  const check = (order: Order | undefined): void => {
    const cause = order && causeOf(order, clock.wallMs());
    if (order !== undefined && cause !== undefined) causes.set(order.reference, cause);
  };
  for (const notice of (await lossNotices(railkv.kv).all()).values())
    if (notice.buyer === buyer && notice.failure !== NO_CONTACT) causes.set(notice.reference, 'notification');
  for (const difference of (await new DifferenceBook(railkv.kv).open.all()).values())
    if (difference.buyer === buyer) causes.set(difference.reference, 'refund');
  for (const givenUp of [false, true])
    for (const task of (await railkv.ledger.listOutbox({ ...call, givenUp, limit: TASKS_MAX })).orders)
      if (task.buyer === buyer) check(task.order);
  for (const references of pages)
    await Promise.all(
      references.map((reference) =>
        find(reference, buyer, call).then(check, (error: unknown) => {
          if (!(error instanceof RailkvError)) throw error;
          causes.set(reference, 'unreadable');
        }),
      ),
    );
  return [...causes.keys()].sort().map((reference) => ({ reference, cause: causes.get(reference) ?? '' }));
}

/** Returns the most serious reason why the order is unsettled, as `UnsettledOrder.cause` names it. */
function causeOf(order: Order, nowMs: number): string | undefined {
  const { state, money, changes, told, untold, suspension } = order;
  if (money?.debts.some((debt) => debt.state !== 'back' && debt.note === undefined)) return 'refund';
  if (state === 'held' || money?.state === 'open' || money?.state === 'closing') return 'payment';
  if (order.links?.some(({ pending }) => pending)) return 'payment';
  const isUndelivered =
    (told ?? 0) < (changes?.length ?? 0) || untold?.some(({ failure }) => failure !== NO_CONTACT);
  if (isUndelivered) return 'notification';
  return state === 'sold' && (suspension !== undefined || !hasArrived(order, nowMs)) ? 'journey' : undefined;
}
