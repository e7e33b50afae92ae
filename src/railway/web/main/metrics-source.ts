/** Fetches the metrics of a gateway for the console. */
import type { MetricsSource } from '../console/gateway-load.js';
import { CALL } from '../console/poller.js';

export const metricsAt = (address: string): MetricsSource => ({
  name: address,
  async read() {
    const signal = AbortSignal.timeout(CALL.timeoutMs);
    const response = await fetch(`http://${address}/metrics`, { signal, redirect: 'error' });
    const text = await response.text();
    if (!response.ok)
      throw new Error(
        `/metrics has the status ${response.status}: list the address of web.http in web.gateways`,
      );
    return text;
  },
});
