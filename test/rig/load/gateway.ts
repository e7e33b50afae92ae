/** Sends HTTP requests to a gateway. */
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import { text } from 'node:stream/consumers';

export interface GatewayAccess {
  readonly url: string;
  readonly ca?: string;
  readonly token?: string;
}

const TIMEOUT_MS = 15_000;

/** Sends one request. A path is relative to the gateway's root. */
export async function askGateway(
  { url, ca }: GatewayAccess,
  path: string,
  options: https.RequestOptions,
  body?: string,
): Promise<{ status: number; headers: http.IncomingHttpHeaders; body: string }> {
  const settings = { ca, signal: AbortSignal.timeout(TIMEOUT_MS), ...options };
  const sent = (url.startsWith('https') ? https : http).request(url + path, settings).end(body);
  // An abort after the response has begun is also reported by the response's stream.
  sent.on('error', () => {});
  const [response] = (await once(sent, 'response')) as [http.IncomingMessage];
  return { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) };
}
