/** The standard Prometheus metrics of a Node.js process, which nodes, services and gateways export. */
import { collectDefaultMetrics, Gauge, type Registry } from 'prom-client';

/** The interval of the timer that samples the event loop delay. It also wakes an idle process, so it is ten times prom-client's default. */
const EVENT_LOOP_PRECISION_MS = 100;

const EVENT_LOOP_LAGS = ['min', 'max', 'mean', 'p50', 'p90', 'p99'].map(
  (which) => `nodejs_eventloop_lag_${which}_seconds`,
);

/** Subtracts the sampling interval from a lag gauge. Node.js records the whole time between samples, even when the process is idle. */
function countLatenessOnly(registry: Registry, name: string): void {
  const gauge = registry.getSingleMetric(name);
  if (!(gauge instanceof Gauge)) throw new Error(`prom-client does not provide the gauge ${name}`);
  const set = gauge.set.bind(gauge) as (labels: unknown, seconds: number) => void;
  gauge.set = (labels: unknown, seconds?: number) =>
    set(labels, Math.max(0, (seconds ?? 0) - EVENT_LOOP_PRECISION_MS / 1_000));
}

export function registerProcessMetrics(registry: Registry): void {
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: EVENT_LOOP_PRECISION_MS });
  for (const name of EVENT_LOOP_LAGS) countLatenessOnly(registry, name);
}
