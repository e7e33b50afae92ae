/** The operating systems on which nodes run. Clients are not restricted. */
import { isLoopback, parseAddress } from '../../edge/address.js';
import { UsageError } from '../../text/usage-error.js';

/** @throws UsageError on Windows */
export function requireNodePlatform(): void {
  if (process.platform === 'win32')
    throw new UsageError(
      'a railkv node needs WSL on Windows, because Node.js cannot sync a directory to disk there',
      'run this command in WSL',
    );
}

interface NodeAddresses {
  readonly client: string;
  readonly peer?: string;
  readonly listen?: string | undefined;
}

/** Returns a host of the node that is not a loopback address, if it has one. */
function reachableHostOf({ client, peer = client, listen }: NodeAddresses): string | undefined {
  const hosts = [...[peer, client].map((address) => parseAddress(address)?.host), listen];
  return hosts.find((host) => host !== undefined && !isLoopback(host));
}

/** @throws UsageError on macOS, if another machine could reach the node */
export function requireLocalOnMacos({ id, ...addresses }: NodeAddresses & { readonly id: string }): void {
  const reachable = process.platform === 'darwin' ? reachableHostOf(addresses) : undefined;
  if (reachable !== undefined)
    throw new UsageError(
      `${id} has the address ${reachable}, but a node on macOS serves only its own machine, because a power cut can lose its acknowledged sales`,
      'use 127.0.0.1 for development, or run the node on Linux',
    );
}
