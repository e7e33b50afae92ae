/** Sends an operation through the SDK or a plain gRPC client, and classifies its outcome by the rules of the manual. */
import { join } from 'node:path';
import { Client, credentials, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { loadSync, type ServiceDefinition } from '@grpc/proto-loader';
import { connect, RailkvError } from '../../src/client/index.js';
import { projectRoot } from '../cluster/project-root.js';
import type { Entry, Input, Result } from './history.js';

const TIMEOUT_MS = 4_000;
const CALLER = 'history';

export interface Caller {
  readonly via: Entry['via'];
  send(input: Input, signal: AbortSignal): Promise<Result>;
  close(): Promise<void> | void;
}

type Output = Omit<Result, 'outcome'>;

/** The fields of responses that the history records. */
interface Response {
  readonly found?: boolean;
  readonly value?: Uint8Array | undefined;
  readonly succeeded?: boolean;
  readonly results?: readonly Response[];
}

const textOf = ({ found, value }: Response = {}): string | null =>
  found ? Buffer.from(value ?? []).toString() : null;
const swapOf = ({ succeeded = false, results }: Response): Output => ({
  swapped: succeeded,
  read: textOf(results?.[0]),
});

export async function sdkCaller(seeds: string[]): Promise<Caller> {
  const client = await connect({ seeds, caller: CALLER });
  const { kv } = client;
  async function run(input: Input, signal: AbortSignal): Promise<Output> {
    const { key } = input;
    const options = { signal, timeoutMs: TIMEOUT_MS };
    switch (input.op) {
      case 'get':
        return { read: (await kv.get(key, { ...options, read: 'linearizable' }))?.text ?? null };
      case 'put':
        await kv.put(key, input.value, options);
        return {};
      case 'delete':
        return { found: (await kv.delete(key, options)).found };
      case 'cas': {
        const get = { op: 'get', key } as const;
        const success = [get, { op: 'put', key, value: input.value } as const];
        return swapOf(
          await kv.txn({ conditions: [{ key, value: input.expected }], success, failure: [get] }, options),
        );
      }
    }
  }
  return {
    via: 'sdk',
    close: () => client.close(),
    async send(input, signal) {
      try {
        return { outcome: 'ok', ...(await run(input, signal)) };
      } catch (error) {
        if (error === signal.reason) return { outcome: 'failed', error: 'CANCELLED' };
        if (!(error instanceof RailkvError)) throw error;
        return { outcome: error.reason === 'UNKNOWN' ? 'unknown' : 'failed', error: error.reason };
      }
    },
  };
}

/** The caller stays at one node and ignores its health, because a node that is cut off is the likeliest to give a wrong result. */
export function grpcCaller(address: string): Caller {
  const definitions = loadSync('railkv/v1/keys.proto', { includeDirs: [join(projectRoot, 'proto')] });
  const methods = definitions['railkv.v1.Keys'] as ServiceDefinition;
  const client = new Client(address, credentials.createInsecure(), {
    'grpc.max_reconnect_backoff_ms': 1_000,
  });
  // Calls that failed immediately while the node is down would fill the history with unknown outcomes.
  const metadata = new Metadata({ waitForReady: true });
  metadata.set('x-railkv-caller', CALLER);
  const call = (method: string, request: object, signal: AbortSignal): Promise<Response> =>
    new Promise((resolve, reject) => {
      const { path, requestSerialize, responseDeserialize } = methods[method]!;
      const sent = client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        metadata,
        { deadline: Date.now() + TIMEOUT_MS },
        (error, response) => (error ? reject(error) : resolve(response ?? {})),
      );
      signal.addEventListener('abort', () => sent.cancel());
    });
  async function run(input: Input, signal: AbortSignal): Promise<Output> {
    const { key } = input;
    switch (input.op) {
      case 'get':
        return { read: textOf(await call('Get', { key }, signal)) };
      case 'put':
        await call('Put', { key, text: input.value }, signal);
        return {};
      case 'delete':
        return { found: (await call('Delete', { key }, signal)).found ?? false };
      case 'cas': {
        const get = { key, get: {} };
        const conditions = [{ key, value: Buffer.from(input.expected) }];
        const success = [get, { key, put: { value: Buffer.from(input.value) } }];
        return swapOf(await call('Txn', { conditions, success, failure: [get] }, signal));
      }
    }
  }
  return {
    via: 'grpc',
    close: () => client.close(),
    send: (input, signal) =>
      run(input, signal).then((output): Result => ({ outcome: 'ok', ...output }), failureOf),
  };
}

function failureOf({ code, metadata }: ServiceError): Result {
  const hasDetails = metadata.get('grpc-status-details-bin').length > 0;
  const mayHaveRun = !hasDetails || code === status.DEADLINE_EXCEEDED || code === status.INTERNAL;
  return { outcome: mayHaveRun ? 'unknown' : 'failed', error: status[code] };
}
