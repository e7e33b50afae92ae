/**
 * Adds the order as it is now to an answer that would otherwise lack it or show an earlier state: a replay, a refusal, or the result of
 * GetOutcome. The stored answer stays as it is, because older clients and the services compare it with the first one.
 */

import { commandOrderId } from '../../../proto/commands.js';
import type { pb } from '../../../proto/index.js';
import { requestRow } from '../buckets.js';
import { isOrder } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import { catchUp } from './amendment-pass.js';
import type { Applying } from './applying.js';
import type { DecodedCommand } from './command.js';
import { serveWaitlist } from './links/waiting.js';

type Answer = pb.Answer.$Properties;

/** Call it after the answer has been recorded. It may expire or adjust the order, so every replica must call it. */
export function addPresentOrder(at: Applying, decoded: DecodedCommand, answer: Answer): void {
  if (!answer.repeated && !answer.refusal && !answer.asked) return;
  const { caller, command, bucket } = decoded;
  if (command === undefined || bucket === undefined || !at.state.rules.showsPresentOrder) return;
  if (answer.refusal?.reason === 'RUN_RETIRED') {
    const run = at.state.runs.get(bucket);
    const record = run.plan && run.requests.get(requestRow(caller, commandOrderId(command) ?? ''));
    if (isOrder(record)) answer.present = run.describe(record); // A sealed run must not change, so nothing catches up.
    return;
  }
  const shown = answer.asked ?? answer;
  const orderId = shown.refusedOrderId || shown.order?.ref?.orderId;
  // The order of a check belongs to the buyer whom the command names, and GetOutcome does not name that buyer.
  const owner = shown.isCheck ? (command.checked ?? command.undoCheck)?.buyer : caller;
  if (!orderId || typeof owner !== 'string') return;
  shown.present = presentOrder(at, at.state.runs.get(bucket), owner, orderId) ?? ended(shown.order);
}

function presentOrder(
  at: Applying,
  run: Run,
  owner: string,
  orderId: string,
): pb.Order.$Properties | undefined {
  const record = run.requests.get(requestRow(owner, orderId));
  if (!isOrder(record)) return undefined;
  catchUp(at, run, record);
  serveWaitlist(at, run);
  return run.describe(record);
}

/** The store deletes only orders that have ended. A sold ticket can only have been refunded, and a hold counts as expired. */
function ended(stored: pb.Order.$Properties | null | undefined): pb.Order.$Properties | null {
  if (!stored) return null;
  const endOf = (state: string | null | undefined): string =>
    state === 'sold' ? 'refunded' : state === 'held' ? 'expired' : (state ?? '');
  const tickets = (stored.tickets ?? []).map((ticket) => ({ ...ticket, state: endOf(ticket.state) }));
  return { ...stored, state: endOf(stored.state), tickets };
}
