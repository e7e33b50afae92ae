/**
 * Decides whether a running service process can do its work. A process that reaches no node refuses every call. One that reaches no
 * payment provider refuses only the calls that need the provider, because all processes may have lost it, and buyers must still be
 * able to search, order and read their orders. Both report that they are not ready.
 */
import { type ClusterWatch, isForeign, type LostNode } from '../../../client/admin/cluster-watch.js';
import type { RailkvError } from '../../../proto/errors.js';
import { notReadyError } from '../../../proto/not-ready.js';
import type { Fault, HasFaults } from '../services.js';

const NO_PROVIDER = 'the payment provider does not respond';

export class Readiness implements HasFaults {
  /** @param provider Undefined if the process calls no payment provider. */
  constructor(
    private readonly cluster: Pick<ClusterWatch, 'notReady' | 'lost'>,
    private readonly provider: { readonly isUnreachable: boolean } | undefined,
  ) {}

  /** Returns why the process is not ready, or undefined if it is. */
  notReady(): string | undefined {
    return this.cluster.notReady ?? (this.provider?.isUnreachable ? NO_PROVIDER : undefined);
  }

  /** Returns the error with which the process refuses a call that needs this dependency, or undefined if it can serve the call. */
  refusal(needs: 'nodes' | 'provider'): RailkvError | undefined {
    const why =
      needs === 'nodes' ? this.cluster.notReady : this.provider?.isUnreachable ? NO_PROVIDER : undefined;
    return why === undefined ? undefined : notReadyError(needs, why);
  }

  faults(): readonly Fault[] {
    const effect =
      this.cluster.notReady === undefined
        ? "so other nodes forward the services' commands, and the refunds and notifications of its groups may wait"
        : 'nor any other node, so they refuse every call';
    return this.cluster.lost.map((lost) => faultOf(lost, effect));
  }
}

function faultOf(lost: LostNode, effect: string): Fault {
  const { nodeId: node, address, error } = lost;
  return {
    kind: 'node-unreachable',
    node,
    cause: `the services cannot use node ${node}, ${effect}: ${error.message}`,
    next: isForeign(lost)
      ? `check which cluster runs at ${address}; if it is a restored cluster that replaces the old one, set services.clusterId to its id and restart the services`
      : `check the network, the firewall and the certificates between the services' machine and ${address}`,
  };
}
