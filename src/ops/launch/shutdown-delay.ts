/** Reads how long a gateway or service process serves on after SIGTERM, so that load balancers notice its failing /readyz first. */
import { UsageError } from '../../text/usage-error.js';
import { PARENT_PIPE_ENV } from '../local-cluster/parent-pipe.js';

/** HAProxy's default check needs up to 6 s. With the 12 s for requests in progress, it fits the 30 s that Kubernetes allows. */
const DEFAULT_S = 8;

/** @throws UsageError */
export function shutdownDelayMs(environment: Readonly<Record<string, string | undefined>>): number {
  if (environment[PARENT_PIPE_ENV] === '1') return 0; // The processes of `railkv start` have no load balancer.
  const value = environment['RAILKV_SHUTDOWN_DELAY'] || `${DEFAULT_S}s`;
  if (/^(0|\d{1,3}s)$/.test(value)) return 1_000 * Number.parseInt(value, 10);
  throw new UsageError(
    `RAILKV_SHUTDOWN_DELAY is ${JSON.stringify(value)}`,
    'set it to a time from 0s to 999s, or unset it',
  );
}
