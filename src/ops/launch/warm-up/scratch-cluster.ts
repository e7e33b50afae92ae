/** A cluster inside this process: production nodes with the production gRPC transport, on loopback ports and on disks in memory. */

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { connectGrpc } from '../../../client/grpc/connect.js';
import type { RailkvClient } from '../../../client/index.js';
import { WorkScheduler } from '../../../edge/admission/work-scheduler.js';
import type { SalesMode } from '../../../proto/placement-names.js';
import type { CallerRole } from '../../../proto/principal.js';
import { VERSIONS } from '../../../proto/versions.js';
import { DEFAULT_LIMITS, type Limits } from '../../../server/config/limits.js';
import type { NodeAddress, NodeConfig } from '../../../server/host/node-config.js';
import { hostLimits } from '../../../server/main/host-limits.js';
import { measuredDisk } from '../../../server/main/measured-disk.js';
import { type ListenerHost, openScratchListener } from '../../../server/main/scratch-listener.js';
import { RailNode } from '../../../server/node.js';
import type { Mailbox } from '../../../server/relay/mailbox.js';
import { methodsOf } from '../../../server/relay/methods.js';
import { serveRelayedCalls } from '../../../server/relay/relayed-calls.js';
import { GrpcPeerTransport } from '../../../server/transport/grpc-peer-transport.js';
import { MemoryDisk } from '../../../store/memory/memory-disk.js';
import { LOOPBACK, SCRATCH_NAME, type Scratch } from './scratch.js';

/** Two nodes are enough to run replication too. */
const NODES = 2;
const SCRATCH_LIMITS: Limits = Object.freeze({ ...DEFAULT_LIMITS, drain: 0 });
const CACHE_BYTES = 16 * 2 ** 20;
const DISK_BYTES = 64 * 2 ** 20;

type Connect = (role: CallerRole) => Promise<RailkvClient>;

/** @returns A function that connects to the new cluster. */
export async function startScratchCluster(
  scratch: Scratch,
  sales: SalesMode,
  host: ListenerHost,
): Promise<Connect> {
  const { clusterId } = scratch;
  const nodes: NodeAddress[] = [];
  const mailboxes = new Map<string, Mailbox>();
  for (let at = 1; at <= NODES; at += 1) {
    const nodeId = `scratch-${at}`;
    const tls = scratch.tlsOf({ kind: 'node', cluster: SCRATCH_NAME, node: nodeId }).current;
    const setup = { clusterId, clusterName: SCRATCH_NAME, limits: SCRATCH_LIMITS, tls };
    const listener = await openScratchListener(host, setup);
    scratch.onClose(() => listener.close());
    mailboxes.set(nodeId, listener.mailbox);
    const peerAddress = await freeAddress();
    nodes.push({ nodeId, peerAddress, clientAddress: listener.address, labels: {}, placement: true });
  }
  for (const [nodeId, mailbox] of mailboxes)
    await startNode(scratch, mailbox, {
      clusterId,
      nodeId,
      version: SCRATCH_NAME,
      versions: VERSIONS,
      dataDirectory: '',
      nodes,
      defaultReplicas: NODES,
      defaultAckQuorum: NODES,
      sales,
      limits: hostLimits({ ...SCRATCH_LIMITS, lowSpace: 0 }, CACHE_BYTES),
    });
  const seeds = nodes.map(({ clientAddress }) => clientAddress);
  return async (role) => {
    const { ca, cert, key } = scratch.tlsOf({
      kind: 'caller',
      cluster: SCRATCH_NAME,
      role,
      caller: role,
    }).current;
    const client = await connectGrpc({ seeds, caller: role, tls: { ca, certificate: cert, key } });
    scratch.onClose(() => client.close());
    return client;
  };
}

async function startNode(scratch: Scratch, mailbox: Mailbox, config: NodeConfig): Promise<void> {
  const { env } = scratch;
  const memory = new MemoryDisk({
    capacityBytes: DISK_BYTES,
    hooks: { schedule: (_, complete) => env.clock.soon(complete) },
  });
  const disk = measuredDisk(memory, env.clock.monotonicMs, () => {});
  const source = scratch.tlsOf({ kind: 'node', cluster: SCRATCH_NAME, node: config.nodeId });
  const transport = new GrpcPeerTransport({
    env,
    address: config.nodes.find(({ nodeId }) => nodeId === config.nodeId)!.peerAddress,
    limits: SCRATCH_LIMITS,
    tls: { source, cluster: SCRATCH_NAME },
  });
  const options = { config, env, disk, transport, storeLimits: { reserveBytes: 0 } };
  const node = new RailNode(options);
  const scheduler = new WorkScheduler(env.clock, SCRATCH_LIMITS);
  serveRelayedCalls(
    mailbox,
    methodsOf(node.services, () => {}, scheduler),
    env.log,
    scheduler,
  );
  await RailNode.init(options);
  try {
    await node.start();
  } finally {
    // A scratch node has nothing to save, so it ends as in a crash: it loses its connections here, and then its timers.
    scratch.onClose(() => transport.stop());
  }
}

/** Nodes need each other's addresses before they listen. If another process takes the port meanwhile, only the rehearsal fails. */
async function freeAddress(): Promise<string> {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(0, LOOPBACK), 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return `${LOOPBACK}:${port}`;
}
