/**
 * Decides which addresses webhooks may be sent to. Buyers choose their webhook URLs, so a URL could point into the railway's own
 * network (server-side request forgery). Non-public addresses are therefore rejected unless the configuration allows their
 * network. Plain http is accepted only for those allowed networks.
 */
import ipaddr from 'ipaddr.js';
import { RailkvError } from '../../proto/errors.js';

/** Many servers and proxies reject longer URLs. */
const LENGTH_MAX = 2_048;

export class WebhookAddresses {
  readonly #allowed: readonly ReturnType<typeof ipaddr.parseCIDR>[];

  /**
   * @param allowed Networks in CIDR notation, such as `10.1.0.0/16` or `::1/128`.
   * @throws RailkvError INVALID_REQUEST
   */
  constructor(allowed: readonly string[] = []) {
    this.#allowed = allowed.map((network) => {
      if (ipaddr.isValidCIDR(network)) return ipaddr.parseCIDR(network);
      throw invalid(
        `'${network}' is not a valid network: use CIDR notation, such as 10.1.0.0/16 or fd00::/8`,
      );
    });
  }

  /**
   * Validates a webhook URL as far as is possible without a DNS lookup.
   * @throws RailkvError INVALID_REQUEST
   */
  check(text: string): URL {
    if (text.length > LENGTH_MAX || !URL.canParse(text))
      throw invalid(
        `'${text.slice(0, 100)}' is not a valid webhook address: use a URL such as https://example.com/hook`,
      );
    const url = new URL(text);
    if (url.protocol !== 'https:' && (url.protocol !== 'http:' || this.#allowed.length === 0))
      throw invalid(`a webhook needs an address that begins with https://, not ${url.protocol}`);
    if (url.username !== '' || url.password !== '')
      throw invalid(
        'a webhook address must not contain a user name or password: authenticate requests by their signature instead',
      );
    const host = hostOf(url);
    const refusal = ipaddr.isValid(host) ? this.refusal(host, url.protocol) : undefined;
    if (refusal !== undefined) throw invalid(refusal);
    return url;
  }

  /**
   * Returns why webhooks may not be sent to an IP address, or undefined if they may.
   * @param protocol The scheme of the webhook URL, such as `https:`.
   */
  refusal(ip: string, protocol: string): string | undefined {
    const address = ipaddr.process(ip); // ::ffff:127.0.0.1 is 127.0.0.1
    const isNamed = this.#allowed.some(
      ([network, bits]) => network.kind() === address.kind() && address.match(network, bits),
    );
    if (isNamed) return undefined;
    const range = address.range();
    if (range !== 'unicast')
      return `no webhook is sent to ${ip}, which is no public address (${range}): the services' configuration can allow its network`;
    if (protocol !== 'https:') return `no webhook is sent to ${ip} without encryption: use https://`;
    return undefined;
  }
}

/** Returns the host of a URL, without the brackets around an IPv6 address. */
export const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$/g, '');

const invalid = (message: string): RailkvError =>
  new RailkvError('INVALID_REQUEST', message, { metadata: { field: 'webhook' } });
