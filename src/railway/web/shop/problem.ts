/** Maps an error to what a page of the shop shows for it: its cause, its HTTP status and the buyer's next step. */
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import type { RailkvError } from '../../../client/index.js';
import { statusOf } from '../api/reasons.js';
import { outageOf } from '../http/outages.js';
import { errorText, isRefusal } from './texts/error-texts.js';
import type { View } from './view.js';

export interface Problem {
  readonly cause: string;
  readonly status: ContentfulStatusCode;
  /** Absent if the next step is in `cause`, or is to submit the page's own form again. */
  readonly next?: { readonly href: string; readonly text: string };
}

export function problemOf(view: View, error: RailkvError): Problem {
  const { texts, context, here } = view;
  const problem = { cause: errorText(error, view.language), status: pageStatusOf(error) };
  const { orderId } = error.metadata;
  if (orderId && !here.startsWith(`/orders/${orderId}`))
    return { ...problem, next: { href: view.link(`/orders/${orderId}`), text: texts.viewOrder } };
  if (!isRefusal(error) && context.req.method === 'GET')
    return { ...problem, next: { href: view.link(here), text: texts.tryAgain } };
  return problem;
}

/** An error that the buyer has not caused gets a 5xx status. For example, PERMISSION_DENIED for the gateway's own certificate is not 403. */
function pageStatusOf(error: RailkvError): ContentfulStatusCode {
  const status = statusOf(error.reason);
  const isOwn = isRefusal(error) || status === 429 || (status >= 500 && outageOf(error) === undefined);
  return (isOwn ? status : 503) as ContentfulStatusCode;
}

/** Logs an error for which the buyer sees only a general text, and which will not go away by itself. */
export function logFault({ shop }: View, error: RailkvError): void {
  const isTemporary =
    error.reason === 'NOT_YOUR_TURN' || error.retry === 'later' || error.retry === 'elsewhere';
  if (isRefusal(error) || isTemporary) return;
  shop.gateway.log.error({ reason: error.reason, error: error.message }, 'shop request failed');
}
