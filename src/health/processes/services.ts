/** Asks every connected service process for its status, and reports the processes that do not respond or that have faults. */
import { type RailkvClient, RailkvError, type ServiceFault, type ServiceStatus } from '../../client/index.js';
import { hasExpiredCertificate } from '../../proto/connection-faults.js';
import { escapeControlsInLines } from '../../text/escape.js';
import { type ClusterView, NODE_TIMEOUT_MS } from '../cluster-view.js';
import { Network } from '../nodes/network.js';
import type { FaultKind, Problem } from '../problem.js';
import { RENEW_SERVICE } from './credentials.js';
import { tariffNotes } from './tariff-notes.js';

export interface ServiceView {
  readonly address: string;
  /** Undefined if the process did not respond. `silence` then holds the error. */
  readonly status: ServiceStatus | undefined;
  readonly silence: RailkvError | undefined;
}

export function askServices(
  client: RailkvClient,
  addresses: readonly string[],
  { timeoutMs = NODE_TIMEOUT_MS }: { readonly timeoutMs?: number },
): Promise<ServiceView[]> {
  return Promise.all(
    addresses.map(async (address) => {
      try {
        const status = await client.cluster.serviceStatus(address, { timeoutMs });
        return { address, status, silence: undefined };
      } catch (error) {
        if (!(error instanceof RailkvError)) throw error;
        return { address, status: undefined, silence: error };
      }
    }),
  );
}

/**
 * Asks the processes whose streams to the nodes have broken, and returns those that respond. They are running, but may be cut off from
 * the nodes. A process that does not respond has probably exited, unless its certificate has expired.
 */
export async function askDisconnected(
  client: RailkvClient,
  { cluster, nodes }: ClusterView,
  call: { readonly timeoutMs?: number },
): Promise<ServiceView[]> {
  const addresses = new Set(nodes.flatMap(({ status }) => status?.disconnectedServices ?? []));
  const absent = [...addresses].filter((address) => !cluster.services.includes(address));
  return (await askServices(client, absent, call)).filter(
    ({ status, silence }) => status !== undefined || hasExpiredCertificate(silence),
  );
}

/**
 * Classifies a process's reports that it cannot reach a node. A stopped node is left out, because it is reported itself. The network
 * is not blamed if the caller cannot reach the node either, or if the process has not found it since its recent start.
 */
export function classifyLostNodes(service: ServiceView, view: ClusterView): ServiceView {
  const { status } = service;
  if (status === undefined) return service;
  const network = new Network(view);
  const faults = status.faults.flatMap((fault) => {
    if (fault.node === undefined) return fault;
    if (!network.isRunning(fault.node)) return [];
    const own = view.nodes.find(({ node }) => node.nodeId === fault.node)?.status;
    if (own === undefined) return { ...fault, kind: 'node-silent' };
    const isConnecting =
      network.hasJustStarted(fault.node) && !own.disconnectedServices?.includes(service.address);
    return isConnecting
      ? { ...fault, kind: 'node-connecting', next: `wait a minute; if it lasts, ${fault.next}` }
      : fault;
  });
  return { ...service, status: { ...status, faults } };
}

/** A service process subscribes at a restarted node within this time. */
const SUBSCRIBING_MS = 10_000;

/**
 * The list of service processes comes from one node. Returns a problem if that list is empty only because the node has just started,
 * as the consumers at the other nodes show.
 */
export function awaitedServices({
  cluster: { services, answeredBy },
  nodes,
}: ClusterView): Problem[] | undefined {
  const isNew = nodes.some(
    ({ node, status }) =>
      node.nodeId === answeredBy && status !== undefined && status.uptimeMs < SUBSCRIBING_MS,
  );
  const isServedElsewhere = nodes.some(
    ({ node, status }) => node.nodeId !== answeredBy && (status?.owed?.followers ?? 0) > 0,
  );
  if (services.length > 0 || !isNew || !isServedElsewhere) return undefined;
  const message = `${answeredBy} has just started, and the services have not connected to it yet`;
  return [{ kind: 'node-connecting', subject: answeredBy, message, next: 'check again in a few seconds' }];
}

/** Whether a process that responded runs the service. */
export const isServed = (services: readonly ServiceView[], name: string): boolean =>
  services.some(({ status }) => status?.services.includes(name));

/** Whether it is certain that no process runs the service. A process that did not respond might run it. */
export const isMissing = (services: readonly ServiceView[], name: string): boolean =>
  services.every(({ status }) => status?.services.includes(name) === false);

export const serviceProblems = (services: readonly ServiceView[]): Problem[] => [
  ...services.flatMap(unreachable),
  ...faultsOf(services),
  ...tariffNotes(services),
];

function unreachable({ address, silence }: ServiceView): Problem[] {
  if (silence === undefined) return [];
  if (hasExpiredCertificate(silence)) {
    const message = `the certificate of the services at ${address} or a CA in its chain has expired, so neither buyers nor nodes accept the process`;
    return [{ kind: 'service-silent', subject: address, message, next: RENEW_SERVICE }];
  }
  return [
    {
      kind: 'service-silent',
      subject: address,
      message: `the nodes send buyers to the service process at ${address}, but calls to it fail: ${silence.message}`,
      next: 'check that buyers can reach this address (--advertise sets it) and that the certificate of the services is valid for it; if the process hangs, restart it',
    },
  ];
}

/** Reports a fault once, even if several processes have it, as they do when they share a provider or a fare file. */
function faultsOf(services: readonly ServiceView[]): Problem[] {
  const found = new Map<string, { readonly fault: ServiceFault; readonly addresses: string[] }>();
  for (const { address, status } of services)
    for (const fault of status?.faults ?? []) {
      const key = `${fault.kind} ${fault.cause}`;
      found.set(key, { fault, addresses: [...(found.get(key)?.addresses ?? []), address] });
    }
  return [...found.values()].map(({ fault, addresses }) => {
    const subject = addresses.toSorted().join(', ');
    return {
      kind: fault.kind as FaultKind,
      subject,
      message: `${escapeControlsInLines(fault.cause)} (services at ${subject})`,
      next: escapeControlsInLines(fault.next),
    };
  });
}
