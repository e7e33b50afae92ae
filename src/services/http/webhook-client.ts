/** Posts to addresses that buyers have chosen. The name is looked up once, and the connection goes to what was checked then: a name that
 *  stands for another address a moment later leads nowhere. No redirect is followed, and nothing of the answer is kept but its status
 *  and a few headers: what a server inside the railway's network says is not for a buyer to read. */
import type { LookupAddress } from 'node:dns';
import { Resolver } from 'node:dns/promises';
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { isIP, type LookupFunction } from 'node:net';
import type { HttpSend } from '../http-exchange.js';
import { hostOf, type WebhookAddresses } from '../webhook-addresses.js';
import { exchange, IDLE_MS_MAX } from './exchange.js';

/** From looking up the name to the end of the answer. Standard Webhooks proposes 15 to 30 seconds. */
export const WEBHOOK_MS_MAX = 15_000;
/** Of one question to a name server. */
const NAME_MS_MAX = 2_500;
const ANSWER_BYTES_MAX = 64 * 1_024;

/** @param timeoutMs @param resolver only tests give others */
export function webhookSend(
  addresses: WebhookAddresses,
  timeoutMs = WEBHOOK_MS_MAX,
  resolver = new Resolver({ timeout: NAME_MS_MAX, tries: 2 }),
): HttpSend {
  const options = { keepAlive: true, timeout: IDLE_MS_MAX, maxFreeSockets: 64 };
  const pool = {
    secure: new HttpsAgent({ ...options, lookup: checkedLookup(addresses, 'https:', resolver) }),
    plain: new HttpAgent({ ...options, lookup: checkedLookup(addresses, 'http:', resolver) }),
    timeoutMs,
    responseBytesMax: ANSWER_BYTES_MAX,
  };
  return async (request) => {
    const url = new URL(request.url);
    const host = hostOf(url);
    const refusal = isIP(host) === 0 ? undefined : addresses.refusal(host, url.protocol);
    if (refusal !== undefined) throw new Error(refusal);
    try {
      const { status, headers } = await exchange(pool, url, request);
      const pause = headers['retry-after'];
      return { status, headers: pause === undefined ? {} : { 'retry-after': pause }, body: '' };
    } catch (error) {
      throw unreached(error, host);
    }
  };
}

/** Without the address: what names stand for inside the railway's network is not for a buyer to read either. */
const INSIDE = "it has no public address: the services' configuration can allow its network";
const PLAIN = 'nothing is sent there without encryption: use https://';

/** Only what may be connected to is found. */
function checkedLookup(addresses: WebhookAddresses, protocol: string, resolver: Resolver): LookupFunction {
  return (host, options, found) => {
    namedBy(host, resolver).then(
      (all) => {
        const allowed = all.filter(({ address }) => addresses.refusal(address, protocol) === undefined);
        const [first] = allowed;
        const isPublic = all.some(({ address }) => addresses.refusal(address, 'https:') === undefined);
        if (first === undefined) found(new Error(isPublic ? PLAIN : INSIDE), []);
        else if (options.all === true) found(null, allowed);
        else found(null, first.address, first.family);
      },
      (error: Error) => found(error, []),
    );
  };
}

const THIS_MACHINE: readonly LookupAddress[] = [
  { address: '127.0.0.1', family: 4 },
  { address: '::1', family: 6 },
];

/** Asks name servers, and not the system: that has a few threads for it, and names for which nobody answers would keep them all.
 *  @returns one address at least */
async function namedBy(host: string, resolver: Resolver): Promise<readonly LookupAddress[]> {
  if (/(^|\.)localhost$/.test(host)) return THIS_MACHINE;
  const [four, six] = await Promise.allSettled([resolver.resolve4(host), resolver.resolve6(host)]);
  const found = [
    ...(four.status === 'fulfilled' ? four.value.map((address) => ({ address, family: 4 })) : []),
    ...(six.status === 'fulfilled' ? six.value.map((address) => ({ address, family: 6 })) : []),
  ];
  if (found.length > 0) return found;
  const code = four.status === 'rejected' ? codeOf(four.reason) : '';
  throw new Error(
    ['ENOTFOUND', 'ENODATA'].includes(code)
      ? 'there is no such host'
      : `its name cannot be looked up just now (${code})`,
  );
}

const WORDS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nobody listens there',
  ECONNRESET: 'it closed the connection without an answer',
  EHOSTUNREACH: 'there is no way to it',
  ENETUNREACH: 'there is no way to it',
  ETIMEDOUT: 'it cannot be reached',
};

const codeOf = (error: unknown): string =>
  error instanceof Error && 'code' in error ? String(error.code) : '';

function unreached(error: unknown, host: string): Error {
  const code = codeOf(error);
  const why = WORDS[code] ?? (error instanceof Error && error.message !== '' ? error.message : code);
  return new Error(`${host}: ${why}`, { cause: error });
}
