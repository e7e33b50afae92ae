/** Parses and formats the `host:port` addresses of cluster.yaml, and recognises wildcard and loopback hosts. */

export interface Address {
  readonly host: string;
  readonly port: number;
}

const SHAPE = /^(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9.-]{1,253})):(\d{1,5})$/;

/** @returns undefined when the text is not host:port ([::1]:7101 for IPv6) with a port of 0 to 65535. */
export function parseAddress(text: string): Address | undefined {
  const match = SHAPE.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  return host === undefined || !(port <= 65_535) ? undefined : { host, port };
}

export function formatAddress(address: Address): string {
  return address.host.includes(':') ? `[${address.host}]:${address.port}` : `${address.host}:${address.port}`;
}

/** Whether the host is a wildcard (0.0.0.0 or ::). A server can listen on a wildcard, but cannot advertise it to clients. */
export function isWildcardHost(host: string): boolean {
  return /^[0.:]+$/.test(host);
}

/** Whether the host is reachable only from this machine: 127.0.0.0/8, ::1 or localhost. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d{1,3}){3}$/.test(host);
}
