/**
 * The HTTP client for webhook URLs that buyers choose, with protection against server-side request forgery (SSRF).
 *
 * The host name is resolved once, and the connection goes to the address that was checked, which defeats DNS rebinding. Redirects
 * are not followed. Only the status and the Retry-After header of a response are kept, so that a buyer can never read the
 * response of a server inside the railway's network.
 */
import type { LookupAddress } from 'node:dns';
import { Resolver } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { isIP, type LookupFunction } from 'node:net';
import type { HttpSend } from '../http-exchange.js';
import { hostOf, type WebhookAddresses } from '../webhook-addresses.js';
import { exchange, IDLE_MS_MAX } from './exchange.js';

/** The time limit from the DNS lookup to the end of the response. Standard Webhooks recommends 15 to 30 seconds. */
export const WEBHOOK_MS_MAX = 15_000;
/** The time limit of one DNS query. */
const DNS_MS_MAX = 2_500;
const ANSWER_BYTES_MAX = 64 * 1_024;

/** Creates the client. Only tests override the optional parameters. */
export function webhookSend(
  addresses: WebhookAddresses,
  timeoutMs = WEBHOOK_MS_MAX,
  resolver = new Resolver({ timeout: DNS_MS_MAX, tries: 2 }),
  hostsFile = HOSTS_FILE,
): HttpSend {
  const resolve: Resolve = (host) => resolveHost(host, resolver, hostsFile);
  const options = { keepAlive: true, timeout: IDLE_MS_MAX, maxFreeSockets: 64 };
  const pool = {
    secure: new HttpsAgent({ ...options, lookup: checkedLookup(addresses, 'https:', resolve) }),
    plain: new HttpAgent({ ...options, lookup: checkedLookup(addresses, 'http:', resolve) }),
    timeoutMs,
    responseBytesMax: ANSWER_BYTES_MAX,
    statusSuffices: true,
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
      throw connectionError(error, host);
    }
  };
}

/** The message omits the IP address, because a buyer must not learn what internal host names resolve to. */
const NOT_PUBLIC = "it has no public address: the services' configuration can allow its network";
const NOT_ENCRYPTED = 'nothing is sent there without encryption: use https://';

type Resolve = (host: string) => Promise<readonly LookupAddress[]>;

/** Returns a DNS lookup function that yields only the addresses to which webhooks may be sent. */
function checkedLookup(addresses: WebhookAddresses, protocol: string, resolve: Resolve): LookupFunction {
  return (host, options, found) => {
    resolve(host).then(
      (all) => {
        const allowed = all.filter(({ address }) => addresses.refusal(address, protocol) === undefined);
        const [first] = allowed;
        const isPublic = all.some(({ address }) => addresses.refusal(address, 'https:') === undefined);
        if (first === undefined) found(new Error(isPublic ? NOT_ENCRYPTED : NOT_PUBLIC), []);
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

/**
 * Resolves a host name to at least one address, or throws. It reads the hosts file and queries DNS servers itself, because the system
 * resolver runs on a small thread pool that a few unresponsive names would exhaust.
 */
async function resolveHost(
  host: string,
  resolver: Resolver,
  hostsFile: string,
): Promise<readonly LookupAddress[]> {
  if (/(^|\.)localhost$/.test(host)) return THIS_MACHINE;
  const listed = await addressesInHostsFile(hostsFile, host);
  if (listed.length > 0) return listed;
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

const SOCKET_ERRORS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nobody listens there',
  ECONNRESET: 'it closed the connection without an answer',
  EHOSTUNREACH: 'there is no way to it',
  ENETUNREACH: 'there is no way to it',
  ETIMEDOUT: 'it cannot be reached',
};

const codeOf = (error: unknown): string =>
  error instanceof Error && 'code' in error ? String(error.code) : '';

function connectionError(error: unknown, host: string): Error {
  const code = codeOf(error);
  const why = SOCKET_ERRORS[code] ?? (error instanceof Error && error.message !== '' ? error.message : code);
  return new Error(`${host}: ${why}`, { cause: error });
}

const HOSTS_FILE = '/etc/hosts';

/** Returns the addresses that the hosts file lists for a name in lower case, because DNS queries bypass that file. An unreadable file lists none. */
async function addressesInHostsFile(path: string, host: string): Promise<readonly LookupAddress[]> {
  const text = await readFile(path, 'utf8').catch(() => '');
  return text.split('\n').flatMap((line) => {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/);
    const family = isIP(address);
    return family !== 0 && names.includes(host) ? [{ address, family }] : [];
  });
}
