/**
 * Turns a draft (the filled-in passenger form) into an order. A retry keeps the idempotency key as long as an earlier attempt may
 * have placed the order. After a definite refusal the key is replaced, because the store would repeat that refusal for the old
 * key.
 */
import { html } from 'hono/html';
import { RailkvError, type Reason } from '../../../client/index.js';
import { message, render } from '../parts/layout.js';
import { errorText, isRefusal, isUncertain } from '../texts/error-texts.js';
import type { View } from '../view.js';
import { checkDraft, type Draft, draftFields, draftLink, editDraft, readDraft } from './draft.js';
import { logFault, pageStatusOf } from './errors.js';
import { passengersPage } from './passengers.js';
import { joinEarly, placeOrWait } from './waiting-room.js';

/**
 * The refusals after which the idempotency key is kept. A waiting room returns them before the key is looked up, so an earlier
 * attempt with that key may still have placed the order.
 */
const LEAVE_KEY_OPEN: ReadonlySet<Reason> = new Set(['PASS_REQUIRED', 'ROOM_NOT_FOUND']);

export async function showBooking(view: View): Promise<Response> {
  const buyer = await view.buyer();
  const draft = readDraft(view);
  const { room } = await view.shop.sales.offer(draft.offer);
  if (room !== undefined) await joinEarly(view, buyer, room);
  return await passengersPage(view, draft);
}

export async function submitBooking(view: View): Promise<Response> {
  const form = await view.form();
  const draft = readDraft(view, form);
  const edit = form.get('edit');
  const fields = edit === null ? checkDraft(view, draft) : undefined;
  if (edit !== null || fields !== undefined) {
    // The form is shown again with only public data and the posted fields. The session is not read for that, because reading it
    // in a POST counts against the buyer's rate limit.
    view.isSignedIn = true;
    return await passengersPage(view, editDraft(draft, edit ?? ''), { fields });
  }
  try {
    return await placeOrWait(view, await view.buyer(), draft);
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    return await afterFailure(view, draft, error);
  }
}

async function afterFailure(view: View, draft: Draft, failure: RailkvError): Promise<Response> {
  logFault(view, failure);
  if (isRefusal(failure) && !LEAVE_KEY_OPEN.has(failure.reason))
    return await passengersPage(view, { ...draft, key: view.shop.gateway.newKey() }, { failure });
  return await retryPage(view, { ...draft, uncertain: draft.uncertain || isUncertain(failure) }, failure);
}

/** Renders the page whose only action is to send the same draft again. It makes no call to the cluster, which may be unavailable. */
function retryPage(view: View, draft: Draft, failure: RailkvError): Response | Promise<Response> {
  const { texts } = view;
  const [title, detail, action] = draft.uncertain
    ? [texts.checkingOrder, texts.checkingOrderDetail, texts.checkAgain]
    : [texts.notOrderedYet, errorText(failure, view.language), texts.tryAgain];
  const form = html`<form method="post" action="${draftLink(view, draft)}">${draftFields(draft)}<button class="button primary">${action}</button></form>`;
  const status = draft.uncertain ? 202 : pageStatusOf(failure);
  return render(view, { title, content: message('clock', title, detail, form), status });
}
