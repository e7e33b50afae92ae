/** Runs two gateways, and sends the buyers' HTTP requests to them as a load balancer does. */

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerProcess } from '../../../cluster/server-process.js';
import { startAll } from '../../../cluster/server-process.js';
import type { Cluster } from '../../cluster/cluster.js';
import { send } from './connections.js';
import type { Buyer, Crowd } from './crowd.js';

export interface Call {
  /** Names the call in the count of refusals. */
  readonly what: string;
  readonly path: string;
  /** If present, the request is a POST. */
  readonly body?: object;
  readonly key?: string;
}

export interface Problem {
  readonly reason: string;
  readonly retry: string;
  readonly detail: string;
}

/** A problem that repeating the request would not resolve. */
export class Refusal extends Error {
  constructor(readonly problem: Problem) {
    super(`${problem.reason}: ${problem.detail}`);
  }
}

const REQUEST_TIMEOUT = 408;
const RETRY_MS = 1_000;

export class Gateways {
  private constructor(
    readonly processes: readonly ServerProcess[],
    private readonly addresses: readonly string[],
    private readonly crowd: Crowd,
  ) {}

  /** The gateways keep their default limits. Each buyer gets an address of its own through `X-Forwarded-For`. */
  static async start({ nodes, options, processes: railway }: Cluster, crowd: Crowd): Promise<Gateways> {
    const config = railway.configWith('web', { trustedProxies: ['127.0.0.1'] });
    const gateways = await Promise.all(
      ['gateway-1', 'gateway-2'].map((name) => {
        nodes.railkv('cert', 'client', name, '--role', 'shop', '--dir', 'certs');
        const cert = join(options.directory, 'certs', `${name}.crt`);
        return railway.gateway(name, ['--config', config, '--only', 'shop', '--shop-cert', cert]);
      }),
    );
    const [processes, addresses] = [
      gateways.map(({ server }) => server),
      gateways.map(({ client }) => client),
    ];
    await startAll(processes);
    return new Gateways(processes, addresses, crowd);
  }

  /**
   * Calls the HTTP API, and repeats the request as docs/http.md says until its outcome is certain. After a broken connection it uses
   * the other gateway.
   * @param gateway Selects the gateway of the first attempt.
   * @throws Refusal
   */
  async call<Response>(buyer: Buyer, call: Call, gateway = buyer.number): Promise<Response> {
    const { what, path, body, key } = call;
    const headers = {
      'x-forwarded-for': `198.18.${buyer.number >> 8}.${buyer.number & 255}`,
      authorization: `Bearer ${buyer.token}`,
      ...(body && { 'content-type': 'application/json' }),
      ...(key && { 'idempotency-key': key }),
    };
    const request = { method: body ? 'POST' : 'GET', headers, body: body ? JSON.stringify(body) : '' };
    for (let broken = 0; ;) {
      const url = `http://${this.addresses[(gateway + broken) % this.addresses.length]}/v1${path}`;
      const response = await send({ what, url, ...request });
      // The gateway closes a connection with 408 and no body if this process stalls between connecting and sending.
      if (response === undefined || response.status === REQUEST_TIMEOUT) {
        this.crowd.refused(what, 'broken connection');
        broken += 1;
        if (broken > 1) await sleep(RETRY_MS);
        continue;
      }
      if (response.body === '') throw new Error(`${what}: status ${response.status} without a body`);
      const value: unknown = JSON.parse(response.body);
      if (response.status < 300) return value as Response;
      const problem = value as Problem;
      this.crowd.refused(what, problem.reason);
      if (problem.retry === 'never') throw new Refusal(problem);
      await sleep(1_000 * response.retryAfterS || RETRY_MS);
    }
  }
}

/** Submits a good card on the page of the sandbox bank. A repeated submission is harmless. */
export async function payAtBank(url: string): Promise<void> {
  const request = { method: 'POST', headers: { accept: 'application/json' }, body: 'card=good' };
  while (!(await send({ what: 'bank', url, ...request }))) await sleep(RETRY_MS);
}
