/**
 * Chooses the addresses at which to dial each peer. They are tried in this order: the address in the peer's own Hello
 * (handshake), the one in the cluster file, and the one that group 0 has recorded. All are tried, because either the file or
 * group 0 may be out of date. Dialling a wrong address is safe, because the node that answers is identified by its Hello and its
 * certificate.
 */
import type { pb } from '../../../proto/index.js';
import type { HelloRefusal, PeerAddress } from '../../peer-transport.js';
import type { NodeConfig } from '../node-config.js';

interface Advertised {
  readonly address: string;
  readonly incarnation: number;
}

export class PeerAddresses {
  readonly #advertised = new Map<string, Advertised>();

  constructor(private readonly written: ReadonlyMap<string, string> = new Map()) {}

  /** @param placed the address that group 0 has recorded for the node */
  of(nodeId: string, placed: string): PeerAddress {
    const known = [this.#advertised.get(nodeId)?.address ?? '', this.written.get(nodeId) ?? '', placed];
    const [address = placed, ...alsoAt] = [...new Set(known)].filter((each) => each !== '');
    return { nodeId, address, ...(alsoAt.length > 0 && { alsoAt }) };
  }

  /** Records the address in an accepted Hello. @returns true if the address has changed */
  note({ nodeId, peerAddress, incarnation }: pb.Hello): boolean {
    const address = peerAddress;
    const before = this.#advertised.get(nodeId);
    if (address === '' || incarnation < (before?.incarnation ?? 0)) return false;
    this.#advertised.set(nodeId, { address, incarnation });
    return before?.address !== address;
  }

  /**
   * Rejects a Hello from a new address while the node is still reachable at the old one. The sender must be running on a copy of
   * the node's disk, and accepting it would lock the real node out of the cluster.
   * @param isReachable whether the node is currently reachable
   */
  checkDuplicate(hello: pb.Hello, isReachable: boolean): HelloRefusal | undefined {
    const nodeId = hello.nodeId;
    const before = this.#advertised.get(nodeId);
    const address = hello.peerAddress;
    if (!isReachable || before === undefined || address === '' || address === before.address)
      return undefined;
    if (hello.incarnation <= before.incarnation) return undefined; // the check of boot ids handles this case
    return {
      reason: 'HEARD_ELSEWHERE',
      message: `node ${nodeId} is reachable at ${before.address}, and another process claims to be ${nodeId} at ${address}: one of them is a copy. Stop the wrong one. A moved node is accepted once its old address has stopped responding`,
    };
  }
}

/** Returns the addresses that this node advertises. An address is empty if the operating system chooses its port. */
export function listensAt({ nodes, nodeId }: Pick<NodeConfig, 'nodes' | 'nodeId'>): {
  readonly peerAddress: string;
  readonly clientAddress: string;
} {
  const own = nodes.find((node) => node.nodeId === nodeId);
  const known = (address = ''): string => (address.endsWith(':0') ? '' : address);
  return { peerAddress: known(own?.peerAddress), clientAddress: known(own?.clientAddress) };
}
