import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { silentLogger } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import { PollLimiter } from './poll-limiter.js';
import type { PaymentProvider } from './provider.js';
import { RateLimiter } from './provider-calls.js';
import { ProviderMonitor } from './provider-monitor.js';

describe('the rate limiter', () => {
  it('spaces a burst of calls, and refuses those that would wait longer than two seconds', async () => {
    const clock = new VirtualClock();
    const limiter = new RateLimiter('Stripe', 2, clock);
    const turns = Array.from({ length: 6 }, () =>
      limiter.turn().then(
        () => clock.monotonicMs(),
        ({ reason }: RailkvError) => reason,
      ),
    );
    expect(await clock.run(Promise.all(turns))).toEqual([0, 500, 1_000, 1_500, 2_000, 'SERVER_BUSY']);
  });

  it('leaves most calls to payments when many orders are polled, and does not limit the sandbox bank', () => {
    const polls = new PollLimiter(new VirtualClock());
    const admitted = (provider: { name: string; callsPerSecond?: number }): number =>
      Array.from({ length: 100 }, (_, at) => `p${at}`).filter((payment) => polls.admits(provider, payment))
        .length;
    expect([admitted({ name: 'stripe', callsPerSecond: 20 }), admitted({ name: 'sandbox' })]).toEqual([
      5, 100,
    ]);
  });
});

describe('the provider monitor', () => {
  it('reports an outage and wrong credentials until they end, and spares the quota of a working provider', async () => {
    const clock = new VirtualClock();
    let error: Error | undefined = new RailkvError('SERVER_BUSY', 'connection refused');
    let probes = 0;
    const probe = async (): Promise<void> => {
      probes += 1;
      if (error !== undefined) throw error;
    };
    const provider = { name: 'stripe', callsPerSecond: 20, probe } as PaymentProvider;
    const monitor = new ProviderMonitor([provider], { clock, log: silentLogger });
    const faultsAfter = async (ms: number) => {
      await clock.advance(ms);
      return monitor.faults();
    };
    monitor.start();
    expect(await faultsAfter(5_000)).toMatchObject([
      { kind: 'provider-unreachable', cause: expect.stringMatching(/buyers cannot pay.*connection refused/) },
    ]);
    error = undefined;
    expect(await faultsAfter(15_000)).toEqual([]);
    [error, probes] = [new Error('401'), 0];
    expect([await faultsAfter(120_000), probes]).toEqual([[], 0]);
    monitor.probeSoon();
    expect(await faultsAfter(15_000)).toMatchObject([{ kind: 'provider-refuses' }]);
    await monitor.stop();
    expect(clock.timers).toBe(0);
  });

  it.each([undefined, 20])(
    'notices a provider that hangs, and its return (rate limit: %s)',
    async (callsPerSecond) => {
      const clock = new VirtualClock();
      const never = new Promise<void>(() => {});
      let response = Promise.resolve();
      const provider = { name: 'bank', callsPerSecond, probe: () => response } as PaymentProvider;
      const monitor = new ProviderMonitor([provider], { clock, log: silentLogger });
      monitor.start();
      await clock.advance(60_000);
      response = never;
      void monitor.watch(never);
      await clock.advance(4_000);
      expect(monitor.isUnreachable).toBe(false);
      await clock.advance(4_000);
      expect(monitor.isUnreachable).toBe(true);
      response = Promise.resolve();
      await clock.advance(4_000);
      expect([monitor.isUnreachable, monitor.faults()]).toEqual([false, []]);
    },
  );

  it('does not take a rate limit, or an outage of a former provider, for an outage of payments', async () => {
    const clock = new VirtualClock();
    const failing = (name: string, retryAfterMs: number) =>
      ({
        name,
        probe: () => Promise.reject(new RailkvError('SERVER_BUSY', 'busy', { retryAfterMs })),
      }) as unknown as PaymentProvider;
    const monitor = new ProviderMonitor([failing('stripe', 1_000), failing('alipay', 0)], {
      clock,
      log: silentLogger,
    });
    monitor.start();
    await clock.advance(20_000);
    expect(monitor.isUnreachable).toBe(false);
    expect(monitor.faults()).toMatchObject([{ cause: expect.stringContaining('alipay is unavailable') }]);
  });
});
