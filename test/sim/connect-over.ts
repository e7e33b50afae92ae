/** Connects SDK clients to a simulated cluster. Their errors are checked against the SDK's reference, and a test can crash them. */
import { connectOver as connectUnwatched } from '../../src/client/connect.js';
import type { RailkvClient } from '../../src/client/index.js';
import { type Env, silentLogger } from '../../src/env/env.js';
import type { CallerRole } from '../../src/proto/principal.js';
import { SimClientTransport } from './client-transport.js';
import type { Cluster } from './cluster.js';
import { watchingReasons } from './listed-reasons.js';
import { ServicesTransport, type SimServices } from './services-transport.js';
import { NodeClock } from './virtual-clock.js';

const transports = new WeakMap<RailkvClient, { close(): Promise<void> }>();

export const connectOver: typeof connectUnwatched = async (transport, ...more) => {
  const client = watchingReasons(await connectUnwatched(transport, ...more));
  transports.set(client, transport);
  return client;
};

/** Ends a client without letting it send anything more. Closing it is no crash, because that releases its locks. */
export async function crash(client: RailkvClient): Promise<void> {
  const transport = transports.get(client);
  if (transport === undefined) throw new Error('the client was not made by connectOver');
  await transport.close();
  await client.close();
}

/** Returns the environment of a new process beside the nodes. */
export function processEnv(cluster: Cluster, clock = new NodeClock(cluster.time)): Env {
  const fatal = (reason: string, cause?: unknown): never => {
    throw new Error(reason, { cause });
  };
  return { clock, random: cluster.random.fork(), log: silentLogger, fatal };
}

export interface DialOptions {
  readonly env?: Env;
  /** By default the client is given the addresses of all nodes. */
  readonly seeds?: readonly string[];
  /** Returns the service process for a call. Without it, the client reaches only the nodes. */
  readonly services?: (path: string) => SimServices;
  /** The caller's role at the services, by default `operator`. */
  readonly role?: CallerRole;
}

/** Begins to connect a client. Time must pass before the promise settles. */
export function dial(cluster: Cluster, caller: string, options: DialOptions = {}): Promise<RailkvClient> {
  const { env = processEnv(cluster), seeds = cluster.nodes.map(({ address }) => address) } = options;
  const { services, role = 'operator' } = options;
  const transport = services
    ? new ServicesTransport(cluster, { id: caller, role }, services)
    : new SimClientTransport(cluster);
  return connectOver(transport, env, { seeds, caller });
}
