/**
 * Summarises the outbox (pending payments, refunds and notifications) for `railkv status` and `railkv doctor`. It reports a
 * problem if no service processes the outbox, or if a task is late or needs manual action.
 */

import { type OutboxStats, type RailkvClient, RailkvError } from '../../client/index.js';
import { NO_CONTACT } from '../../proto/order-reports.js';
import { DAY_MS } from '../../rules/dates.js';
import { escapeControls, escapeControlsInLines } from '../../text/escape.js';
import { formatElapsed, plural } from '../../text/format.js';
import { shellWord } from '../../text/shell-word.js';
import { type ClusterView, NODE_TIMEOUT_MS } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import { isMissing, type ServiceView } from './services.js';

export interface OutboxView extends ClusterView {
  readonly services: readonly ServiceView[];
  /** The recent notifications whose delivery failed permanently (was given up). Undefined if there are none. */
  readonly givenUp: GivenUp | undefined;
}

interface GivenUp {
  /** The reason why one notification was given up. Undefined if it could not be read. */
  readonly example: string | undefined;
}

/** Returns a command that starts the services with a sandbox bank. It works for any cluster without further configuration. */
export const tryServices = (clusterId: string): string =>
  `railkv services --cluster-id ${shellWord(clusterId)} --sandbox`;

/** Returns the next step for a cluster in which no process runs the order or the payment service. */
export const startServices = (clusterId: string): string =>
  `start railkv services (docs/operations.md#services); if it has exited, or runs without being connected, the end of its log has the cause; for a trial with sample fares and a test bank: ${tryServices(clusterId)}`;

/** A task that waits this long with no service connected is a problem, because a running service picks it up within seconds. */
const UNATTENDED_MS = 60_000;
/** A payment or refund that is pending for this long is a problem, because payment providers finish them within minutes. */
const MONEY_LATE_MS = 15 * 60_000;
/** A notification that is pending for this long is a problem, because the first two attempts are made within seconds. */
const MESSAGES_LATE_MS = 5 * 60_000;
/**
 * A notification whose delivery was given up is reported as a problem only until it reaches this age. Otherwise the problem would
 * stay for months, because a wrong address may never be corrected. The age is longer than the three days for which delivery is
 * retried.
 */
const GIVEN_UP_RECENT_MS = 7 * DAY_MS;

/** Finds out whether a recent notification was given up. If the orders cannot be read, every given-up notification counts as recent. */
export async function askGivenUp(
  client: RailkvClient,
  view: ClusterView,
  { timeoutMs = NODE_TIMEOUT_MS }: { readonly timeoutMs?: number },
): Promise<GivenUp | undefined> {
  if (outboxStatsOf(view).untold === 0) return undefined;
  const nowMs = Math.max(0, ...view.nodes.map(({ status }) => status?.wallClockMs ?? 0));
  try {
    const { orders, unanswered = [] } = await client.ledger.listOutbox({
      kinds: ['messages'],
      givenUp: true,
      limit: 1,
      fromMs: Math.max(0, Math.floor(nowMs) - GIVEN_UP_RECENT_MS),
      timeoutMs,
    });
    if (orders.length === 0 && unanswered.length === 0) return undefined;
    return { example: orders[0]?.order.untold?.findLast(({ failure }) => failure !== NO_CONTACT)?.failure };
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    return { example: undefined };
  }
}

/** Adds up the outbox statistics. Each node reports those of the groups that it leads. */
export function outboxStatsOf({ nodes }: ClusterView): OutboxStats {
  const reports = nodes.flatMap(({ status }) => status?.owed ?? []);
  const sum = (count: (owed: OutboxStats) => number): number =>
    reports.reduce((total, owed) => total + count(owed), 0);
  const most = (figure: (owed: OutboxStats) => number): number => Math.max(0, ...reports.map(figure));
  return {
    money: sum(({ money }) => money),
    messages: sum(({ messages }) => messages),
    failedMoney: sum(({ failedMoney }) => failedMoney),
    untold: sum(({ untold }) => untold),
    moneyWaitsMs: most(({ moneyWaitsMs }) => moneyWaitsMs),
    messagesWaitMs: most(({ messagesWaitMs }) => messagesWaitMs),
    followers: most(({ followers }) => followers),
  };
}

/** Describes the pending and given-up tasks, or returns an empty string if there are none. */
export function describeOutbox({
  money,
  messages,
  untold,
  moneyWaitsMs,
  messagesWaitMs,
}: OutboxStats): string {
  const waiting = [
    messages === 0
      ? ''
      : `${plural(messages, 'order')} with pending notifications (the oldest for ${formatElapsed(messagesWaitMs)}: railkv messages)`,
    money === 0
      ? ''
      : `${plural(money, 'order')} with a pending payment or refund (the oldest for ${formatElapsed(moneyWaitsMs)}: railkv payments)`,
    untold === 0 ? '' : `${plural(untold, 'order')} with notifications that were given up: railkv messages`,
  ];
  return waiting.map((each) => (each === '' ? '' : `${each}\n`)).join('');
}

export function outboxProblems(view: OutboxView): Problem[] {
  const owed = outboxStatsOf(view);
  // `owed.followers` counts the open outbox streams. Every service process keeps one open to announce its address, so an open
  // stream does not prove that tasks are consumed.
  const isUnattended = (service: string, waitsMs: number): boolean =>
    waitsMs > UNATTENDED_MS &&
    (owed.followers === 0 || (view.services.length > 0 && isMissing(view.services, service)));
  const noPayments = isUnattended('payments', owed.moneyWaitsMs);
  const noNotifications = isUnattended('notifications', owed.messagesWaitMs);
  return [
    noPayments ? moneyUnattended(owed, view) : moneyLate(owed),
    moneyFailed(owed),
    noNotifications ? messagesUnattended(owed, view) : messagesLate(owed, view),
    messagesGivenUp(owed, view),
  ].flatMap((found) => (found === undefined ? [] : [{ ...found, subject: 'orders' }]));
}

type Found = Omit<Problem, 'subject'> | undefined;

function moneyUnattended({ money, moneyWaitsMs }: OutboxStats, { cluster }: OutboxView): Found {
  return {
    kind: 'orders-unattended',
    message: `payments or refunds of ${plural(money, 'order')} are pending, the oldest for ${formatElapsed(moneyWaitsMs)}, and no service is processing them`,
    next: startServices(cluster.clusterId),
  };
}

function moneyLate({ money, moneyWaitsMs }: OutboxStats): Found {
  if (moneyWaitsMs <= MONEY_LATE_MS) return undefined;
  return {
    kind: 'money-late',
    message: `payments, refunds or links of ${plural(money, 'order')} are still pending, the oldest for ${formatElapsed(moneyWaitsMs)}`,
    next: "check the provider's responses: railkv payments, and the log of railkv services; a link between orders needs the groups of both trains",
  };
}

function moneyFailed({ failedMoney }: OutboxStats): Found {
  if (failedMoney === 0) return undefined;
  return {
    kind: 'money-failed',
    message: `the refund of ${plural(failedMoney, 'order')} failed`,
    next: 'find the cause, then retry or close the refund: railkv payments --failed',
  };
}

function messagesUnattended({ messages, messagesWaitMs }: OutboxStats, { cluster }: OutboxView): Found {
  return {
    kind: 'orders-unattended',
    message: `notifications of ${plural(messages, 'order')} are pending, the oldest for ${formatElapsed(messagesWaitMs)}, and no service is processing them`,
    next: `start the notification service: railkv services --cluster-id ${shellWord(cluster.clusterId)} --only notifications${cluster.sales === 'notify' ? '; to turn notifications off for future orders without a price: railkv sales open' : ''}`,
  };
}

function messagesLate({ messages, messagesWaitMs }: OutboxStats, { services }: OutboxView): Found {
  if (messagesWaitMs <= MESSAGES_LATE_MS) return undefined;
  const fault = services
    .flatMap(({ status }) => status?.faults ?? [])
    .find(({ kind }) => /^(queue|mail)-/.test(kind));
  const cause = fault?.cause ?? 'the queue, the mail server or the webhook of a buyer has not accepted them';
  return {
    kind: 'messages-late',
    message: `notifications of ${plural(messages, 'order')} are still pending, the oldest for ${formatElapsed(messagesWaitMs)}: ${escapeControlsInLines(cause)}`,
    next:
      fault === undefined
        ? 'look for failed deliveries in the log of railkv services; a delivery is retried for three days'
        : 'resolve the fault of the services; the notifications are then sent automatically',
  };
}

function messagesGivenUp({ untold }: OutboxStats, { givenUp }: OutboxView): Found {
  if (givenUp === undefined) return undefined;
  const { example } = givenUp;
  const cause =
    example === undefined ? '' : `${untold === 1 ? ':' : ', for example:'} ${escapeControls(example)}`;
  return {
    kind: 'messages-given-up',
    message: `notifications of ${plural(untold, 'order')} were given up${cause}`,
    next: 'list them with their causes: railkv messages; after removing the cause: railkv messages resend --all',
  };
}

/** Removes the cause of a failed notification from a view, because it can quote a buyer's e-mail or webhook address. */
export const withoutBuyers = <View extends OutboxView>(view: View): View => ({
  ...view,
  givenUp: view.givenUp && { example: undefined },
});
