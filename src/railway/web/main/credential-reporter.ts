/** Sends the gateway's credential report to the nodes, so that `railkv status` can check its certificates and its withdrawals. */
import { hostname } from 'node:os';
import type { RailkvClient } from '../../../client/index.js';
import type { ProcessCredentials } from '../../../edge/identity/credential-watch.js';
import type { Clock } from '../../../env/env.js';
import { PeriodicTask } from '../../../env/periodic-task.js';

/** A round takes at most twice this long, which is well below the 10 s after which a node forgets a gateway. */
const PAUSE_MS = 2_000;

/**
 * Reports until it is closed. A failure has no effect, because the next report follows within seconds.
 * @param http The address of the gateway's metrics.
 */
export function reportCredentials(
  { cluster }: Pick<RailkvClient, 'cluster'>,
  http: string,
  read: () => ProcessCredentials,
  clock: Clock,
): Pick<RailkvClient, 'close'> {
  const name = `${hostname().replaceAll(/[^!-~]/g, '-')}/${http}`;
  const task = new PeriodicTask(clock, PAUSE_MS, async () => {
    const { withdrawn, ...credentials } = read();
    if (credentials.certificates.length === 0) return;
    await cluster.reportGateway({ name, credentials, withdrawn }, { timeoutMs: PAUSE_MS }).catch(() => {});
  });
  task.start({ immediately: true });
  return { close: async () => task.stop() };
}
