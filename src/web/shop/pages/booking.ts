/**
 * Turns a draft into an order. The idempotency key decides what a retry means: it is kept while an attempt may have placed the order,
 * and replaced after a certain refusal, because the store would repeat that refusal for the old key.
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

/** A waiting room refuses an order before its key is looked up, so these refusals say nothing about an earlier attempt. */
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
    // These pages show only public data and the posted form. They skip the session, so that they do not use up the buyer's rate limit.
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

/** The page makes no call, because the cluster may be unavailable, and offers only to send the same draft again. */
function retryPage(view: View, draft: Draft, failure: RailkvError): Response | Promise<Response> {
  const { texts } = view;
  const [title, detail, action] = draft.uncertain
    ? [texts.checkingOrder, texts.checkingOrderDetail, texts.checkAgain]
    : [texts.notOrderedYet, errorText(failure, view.language), texts.tryAgain];
  const form = html`<form method="post" action="${draftLink(view, draft)}">${draftFields(draft)}<button class="button primary">${action}</button></form>`;
  const status = draft.uncertain ? 202 : pageStatusOf(failure);
  return render(view, { title, content: message('clock', title, detail, form), status });
}
