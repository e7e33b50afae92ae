/**
 * Decides which addresses bypass the HTTP proxy: those on this machine, and those that NO_PROXY lists. As in curl, an entry is a
 * domain (with its subdomains), an IP address or a network (10.0.0.0/8), each with an optional port, or `*`. grpc-js finds the
 * proxy itself, in `grpc_proxy`, `https_proxy` or `http_proxy`.
 */
import { BlockList, isIP } from 'node:net';

type Environment = Readonly<Record<string, string | undefined>>;

/** @param address `host:port`, with an IPv6 host in brackets. */
export function bypassesProxy(address: string, env: Environment): boolean {
  const at = address.lastIndexOf(':');
  const host = address.slice(0, at).replaceAll(/[[\]]/g, '').toLowerCase();
  const port = address.slice(at + 1);
  if (host === 'localhost' || host.endsWith('.localhost') || isWithin(host, LOOPBACK)) return true;
  const named = env.no_grpc_proxy || env.no_proxy || env.NO_PROXY || '';
  return named
    .toLowerCase()
    .split(/[\s,]+/)
    .some((entry) => entry !== '' && covers(entry, host, port));
}

function covers(entry: string, host: string, port: string): boolean {
  if (entry === '*') return true;
  const ofPort = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(entry);
  if (ofPort !== null && ofPort[3] !== port) return false;
  const named = ofPort?.[1] ?? ofPort?.[2] ?? entry.replaceAll(/[[\]]/g, '');
  const network = networkOf(named);
  if (network !== undefined) return isWithin(host, network);
  const name = named.replace(/^\*?\.?/, '');
  return host === name || host.endsWith(`.${name}`);
}

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet('127.0.0.0', 8);
LOOPBACK.addAddress('::1', 'ipv6');

/** Returns undefined if the text is neither an IP address nor a network. */
function networkOf(text: string): BlockList | undefined {
  const [address = '', bits] = text.split('/');
  const family = isIP(address);
  if (family === 0) return undefined;
  const widest = family === 4 ? 32 : 128;
  const prefix = bits === undefined ? widest : Number(bits);
  if (!(Number.isInteger(prefix) && prefix >= 0 && prefix <= widest)) return undefined;
  const network = new BlockList();
  network.addSubnet(address, prefix, familyName(family));
  return network;
}

function isWithin(host: string, network: BlockList): boolean {
  const family = isIP(host);
  return family !== 0 && network.check(host, familyName(family));
}

const familyName = (family: number): 'ipv4' | 'ipv6' => (family === 4 ? 'ipv4' : 'ipv6');
