/**
 * Routes POST /webhooks/PROVIDER to the payment service, and maps the result to an HTTP status. A payment provider retries a
 * webhook until it receives a 2xx status.
 */
import { failureOf } from '../../../edge/failure.js';
import type { Post, PostResponse } from '../../../edge/http/http-server.js';
import type { Logger } from '../../../env/env.js';
import type { TakesWebhooks } from '../services.js';

const PATH = /^\/webhooks\/([a-z0-9-]{1,64})$/;

/** Handles a POST, or returns undefined if its path is not a webhook path. */
export function postedWebhook(
  payments: TakesWebhooks,
  post: Post,
  log: Logger,
): Promise<PostResponse> | undefined {
  const provider = PATH.exec(post.path)?.[1];
  if (provider === undefined) return undefined;
  return payments.takeWebhook({ provider, headers: post.headers, body: post.body }, post.admit).then(
    (text) => ({ status: 200, text }),
    (error: unknown) => {
      const { reason, message } = failureOf(error, log, { path: post.path });
      return { status: statusOf(reason ?? ''), text: `${message ?? ''} (${reason ?? ''})\n` };
    },
  );
}

/** Every error that may be transient maps to 503, so that the provider retries. */
function statusOf(reason: string): number {
  if (reason === 'UNAUTHENTICATED') return 401;
  return reason === 'INVALID_REQUEST' ? 400 : 503;
}
