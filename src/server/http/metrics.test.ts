import perfHooks from 'node:perf_hooks';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Latencies } from '../traffic/traffic.js';
import { NodeMetrics } from './metrics.js';

afterEach(() => vi.restoreAllMocks());

async function exported(): Promise<Map<string, { type: string; value: number }>> {
  const text = await new NodeMetrics().text({ proposals: 7, groupsLed: 2, peerFramesDropped: 1 });
  const found = new Map<string, { type: string; value: number }>();
  for (const [, name = '', type = '', value] of text.matchAll(/^# TYPE (\S+) (\S+)\n\1 (\S+)$/gm))
    found.set(name, { type, value: Number(value) });
  return found;
}

describe('metrics', () => {
  it('that only rise are counters, the others gauges', async () => {
    const found = await exported();
    expect(found.get('railkv_proposed_entries')).toEqual({ type: 'counter', value: 7 });
    expect(found.get('railkv_peer_frames_dropped')).toEqual({ type: 'counter', value: 1 });
    expect(found.get('railkv_groups_led')).toEqual({ type: 'gauge', value: 2 });
  });

  it('report the latency of commands as a cumulative histogram', async () => {
    const latencies = new Latencies();
    latencies.add(2, 3);
    latencies.add(600_000);
    const text = await new NodeMetrics().text({}, latencies);
    const ends = [
      'bucket{le="0.00171"} 0',
      'bucket{le="0.00256"} 3',
      'bucket{le="97.1"} 3',
      'bucket{le="+Inf"} 4',
      'sum 600.006',
      'count 4',
    ];
    for (const end of ends) expect(text).toContain(`\nrailkv_command_seconds_${end}\n`);
  });

  it('report the event loop delay without the sampling interval', async () => {
    const seen = { min: 99e6, mean: 100e6, max: 350e6, stddev: 1, percentile: () => 100e6 };
    const histogram = { ...seen, enable: () => true, disable: () => true, reset: () => {} };
    vi.spyOn(perfHooks, 'monitorEventLoopDelay').mockReturnValue(histogram as never);
    const found = await exported();
    const lag = (which: string): unknown => found.get(`nodejs_eventloop_lag_${which}_seconds`)?.value;
    expect([lag('min'), lag('p50'), lag('max')]).toEqual([0, 0, expect.closeTo(0.25)]);
  });
});
