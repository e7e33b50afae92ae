/** Connects a client over gRPC. */
import type { RailkvClient } from '../api.js';
import { connectOver } from '../connect.js';
import type { ConnectOptions, SecurityOptions } from '../options.js';
import { TranslatingTransport } from '../routing/translating-transport.js';
import { GrpcTransport } from './grpc-transport.js';
import { nodeEnv } from './node-env.js';
import { traced, type Wrap } from './tracing.js';

/** railkv's own processes call this instead of `connect`, because the compiler has checked their arguments, and they pass internal options. */
export async function connectGrpc(
  options: ConnectOptions & SecurityOptions,
  wrap?: Wrap,
): Promise<RailkvClient> {
  const env = nodeEnv();
  const transport = new TranslatingTransport(new GrpcTransport(options), env.clock, options);
  return traced(await connectOver(transport, env, options), wrap);
}
