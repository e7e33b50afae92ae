/** Finds the network address that a request is counted against, also behind reverse proxies. */
import ipaddr from 'ipaddr.js';

type Ip = ipaddr.IPv4 | ipaddr.IPv6;

export class ClientAddresses {
  readonly #proxies: readonly (readonly [network: Ip, bits: number])[];

  /** @param trustedProxies Addresses or CIDR ranges whose `X-Forwarded-For` header is believed. */
  constructor(trustedProxies: readonly string[]) {
    this.#proxies = trustedProxies.map((range) => {
      if (range.includes('/')) return ipaddr.parseCIDR(range);
      const ip = ipaddr.process(range);
      return [ip, ip.kind() === 'ipv4' ? 32 : 128];
    });
  }

  /**
   * Returns the client's IPv4 address or its IPv6 /64 network, because one subscriber usually owns a whole /64.
   *
   * Each proxy appends the address of its peer to `X-Forwarded-For`. The header is therefore read from the right, up to the first
   * address that is not a trusted proxy. Entries further left were written by the client, which can invent them.
   */
  of(peer: string, forwardedFor: string | undefined): string {
    if (this.#proxies.length === 0 && !peer.includes(':')) return peer;
    let client = parse(peer);
    if (client === undefined) return peer;
    const hops = forwardedFor?.split(',') ?? [];
    while (this.#isProxy(client)) {
      const hop = parse(hops.pop()?.trim() ?? '');
      if (hop === undefined) break;
      client = hop;
    }
    if (client instanceof ipaddr.IPv4) return client.toString();
    return `${new ipaddr.IPv6([...client.parts.slice(0, 4), 0, 0, 0, 0]).toString()}/64`;
  }

  isTrustedProxy(peer: string): boolean {
    const ip = parse(peer);
    return ip !== undefined && this.#isProxy(ip);
  }

  #isProxy(ip: Ip): boolean {
    return this.#proxies.some(([network, bits]) => network.kind() === ip.kind() && ip.match(network, bits));
  }
}

/** The private and loopback networks, as `ClientAddresses.of` writes them. */
const PRIVATE =
  /^(?:(?:10|127|192\.168|172\.(?:1[6-9]|2\d|3[01])|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.|f[cd]..:|::\/)/;
const ADDRESS_LENGTH_MAX = 48;

/**
 * Returns a name for a visitor in the metrics, which no limit may use. A client with a private address that forwards for others is
 * probably a proxy that is missing from `trustedProxies`, so the end of its header distinguishes the visitors.
 */
export function visitorOf(client: string, forwardedFor: string | undefined): string {
  if (forwardedFor === undefined || !PRIVATE.test(client)) return client;
  return forwardedFor
    .slice(forwardedFor.lastIndexOf(',') + 1)
    .slice(-ADDRESS_LENGTH_MAX)
    .trim();
}

/** Some proxies append the client's port: `192.0.2.1:4711` or `[2001:db8::1]:4711`. */
const WITH_PORT = /^(?:\[(.+)\]|([\d.]+))(?::\d+)?$/;

function parse(text: string): Ip | undefined {
  const match = WITH_PORT.exec(text);
  const address = match?.[1] ?? match?.[2] ?? text;
  return ipaddr.isValid(address) ? ipaddr.process(address) : undefined;
}
