import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { PLACEMENT } from '../../proto/services.js';
import { workOfCall } from '../grpc/method-handlers.js';
import { Admission } from './admission.js';
import { workOf } from './command-kind.js';
import { NodeLimit } from './node-limit.js';
import { TokenBuckets } from './token-bucket.js';

function admission(limits: Partial<Record<string, number>> = {}) {
  const clock = { now: 0 };
  const made = new Admission({
    limits: {
      queriesPerSecond: 10,
      queriesBurst: 10,
      callers: 100,
      inFlightMin: 4,
      inFlightMax: 80,
      eventLoopDelay: 50,
      ...limits,
    },
    nowMs: () => clock.now,
    random: () => 0.5,
  });
  return { made, clock };
}

function refusal(run: () => void): RailkvError {
  try {
    run();
  } catch (error) {
    if (error instanceof RailkvError) return error;
    throw error;
  }
  throw new Error('was not refused');
}

it.each(['getCluster', 'getRoutes'] as const)('admits %s on a full node, within the rate limit', (method) => {
  const { made } = admission({ queriesBurst: 1 });
  made.begin('buyers', 80);
  const call = () => made.admit(workOfCall(PLACEMENT[method]), 'administrator');
  expect(call()).toBe(false);
  expect(made.stats().inFlight).toBe(80);
  expect(refusal(call).reason).toBe('RATE_LIMITED');
});

describe('a token bucket', () => {
  it('allows a burst, then the steady rate, and returns the retry delay', () => {
    let now = 0;
    const buckets = new TokenBuckets(10, 3, 100, () => now);
    expect([1, 2, 3, 4].map(() => buckets.take('a'))).toEqual([0, 0, 0, 100]);
    now = 99;
    expect(buckets.take('a')).toBe(1);
    now = 100;
    expect(buckets.take('a')).toBe(0);
  });

  it('keeps a bucket per caller, and evicts the least recently seen', () => {
    const buckets = new TokenBuckets(1, 1, 2, () => 0);
    expect(buckets.take('a')).toBe(0);
    expect(buckets.take('b')).toBe(0);
    expect(buckets.take('a')).toBeGreaterThan(0);
    expect(buckets.take('c')).toBe(0); // b is forgotten
    expect(buckets.callers).toBe(2);
    expect(buckets.take('a')).toBeGreaterThan(0);
    expect(buckets.take('b')).toBe(0);
  });

  it('never lets more through than burst plus rate times time', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 300 }), { maxLength: 200 }), (steps) => {
        let now = 0;
        let through = 0;
        const buckets = new TokenBuckets(20, 5, 10, () => now);
        for (const step of steps) {
          now += step;
          if (buckets.take('a') === 0) through += 1;
        }
        expect(through).toBeLessThanOrEqual(5 + (20 * now) / 1_000 + 1e-6);
      }),
    );
  });
});

describe('the limit of a node', () => {
  /** A node that ends `perStep` calls in each step of 10 ms, the oldest first, asked by callers for so many in each. */
  function run(perStep: number, asks: Readonly<Record<string, number>>) {
    const steps = 2_000;
    let now = 0;
    const limit = new NodeLimit(100, 100_000, 150, () => now);
    const running: { readonly caller: string; readonly at: number }[] = [];
    const got = new Map<string, number>();
    let longestMs = 0;
    for (let step = 0; step < steps; step += 1) {
      now += 10;
      for (const { caller, at } of running.splice(0, perStep)) {
        limit.ended(caller);
        if (step > steps / 2) longestMs = Math.max(longestMs, now - at);
      }
      const names = Object.keys(asks);
      for (const [i] of names.entries()) {
        const caller = names[(i + step) % names.length] ?? '';
        const count = Math.min(asks[caller] ?? 0, limit.capacity('sale', caller));
        if (count < (asks[caller] ?? 0)) limit.refused('sale');
        limit.began(caller, count);
        running.push(...Array.from({ length: count }, () => ({ caller, at: now })));
        if (step >= steps / 2) got.set(caller, (got.get(caller) ?? 0) + count);
      }
    }
    const part = (caller: string): number => ((got.get(caller) ?? 0) * 2) / steps / (asks[caller] ?? 1);
    return { limit, longestMs, part };
  }

  it('equals the requests completed within the latency target, however fast the node is', () => {
    const callers = Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`c-${i}`, 400]));
    for (const perStep of [20, 200]) {
      const { limit, longestMs } = run(perStep, callers);
      expect(limit.current).toBeCloseTo((perStep * 150) / 10, -2);
      expect(longestMs).toBeLessThanOrEqual(200);
    }
  });

  it('allows one caller a burst of thousands while nothing is rejected, even after low load', () => {
    const { limit } = run(100, { a: 1 });
    expect(limit.current).toBe(12_500);
    expect(limit.capacity('sale', 'b')).toBe(6_250);
  });

  it('has a minimum, however slow the node is', () => {
    expect(run(1, { a: 400, b: 400 }).limit.current).toBe(100);
  });

  it('admits a request even at the smallest limit', () => {
    const limit = new NodeLimit(1, 1, 50, () => 0);
    for (const work of ['query', 'sale'] as const) expect(limit.capacity(work, 'a')).toBe(1);
  });

  it('reserves capacity for light callers, and gives the rest to a heavy one', () => {
    const modest = Object.fromEntries(Array.from({ length: 19 }, (_, i) => [`modest-${i}`, 3]));
    const { part } = run(100, { ...modest, greedy: 150 });
    for (const caller of Object.keys(modest)) expect(part(caller)).toBe(1);
    expect(part('greedy')).toBeCloseTo((100 - 19 * 3) / 150, 2);
  });

  it('gives other callers the same capacity during a pause as without a heavy caller', () => {
    const takenInPause = (greedy: number): number => {
      const limit = new NodeLimit(1_000, 2_000, 150, () => 0);
      limit.began('greedy', Math.min(greedy, limit.capacity('sale', 'greedy')));
      let taken = 0;
      for (; limit.capacity('sale', `modest-${taken % 19}`) > 0; taken += 1)
        limit.began(`modest-${taken % 19}`);
      expect(limit.inFlight).toBeLessThan(1_500);
      return taken;
    };
    expect(takenInPause(5_000)).toBeGreaterThan(0.9 * takenInPause(0));
  });

  it('reserves its last fifth for sales, whichever caller has the most in flight', () => {
    const limit = new NodeLimit(1_000, 2_000, 150, () => 0);
    limit.began('gateway', 100);
    for (let i = 0; limit.capacity('query', `${i}`) > 0; i += 1) limit.began(`${i}`);
    expect(limit.inFlight).toBe(800);
  });

  it.each(['query', 'poll'] as const)(
    'keeps capacity for a light caller while it falls in a flood of %s',
    (work) => {
      let nowMs = 0;
      const limit = new NodeLimit(100, 32_000, 150, () => nowMs);
      limit.began('flood', limit.capacity(work, 'flood'));
      limit.refused(work);
      nowMs = 400;
      expect(limit.capacity('query', 'light')).toBeGreaterThan(10);
      expect(limit.capacity(work, 'flood')).toBe(0);
      expect(limit.current).toBeLessThan(2_500);
    },
  );

  it('is shared evenly among callers that all want more', () => {
    const { part } = run(100, { a: 500, b: 100, c: 100, d: 50 });
    for (const got of [500 * part('a'), 100 * part('b'), 100 * part('c'), 50 * part('d')])
      expect(got).toBeCloseTo(25, -1);
  });

  it('rejects queries before sales, and never rejects settle requests', () => {
    const limit = new NodeLimit(10, 10, 50, () => 0);
    expect(limit.capacity('query', 'a')).toBe(4);
    limit.began('a', 8);
    expect(limit.capacity('query', 'b')).toBe(0);
    expect(limit.capacity('sale', 'b')).toBe(1);
    expect(limit.capacity('settle', 'a')).toBe(Number.POSITIVE_INFINITY);
  });

  it('throws when a caller releases a request that it never began', () => {
    expect(() => new NodeLimit(1, 1, 1, () => 0).ended('a')).toThrow(/released 1 requests, but has only 0/);
  });
});

describe('admission', () => {
  it('refuses a caller that queries too fast, and only that one', () => {
    const { made, clock } = admission({ inFlightMin: 80 });
    for (let i = 0; i < 10; i += 1) {
      made.admit('query', 'scraper');
      made.release('scraper');
    }
    const refused = refusal(() => made.admit('query', 'scraper'));
    expect(refused).toMatchObject({ reason: 'RATE_LIMITED', retryAfterMs: 100 });
    made.admit('query', 'other');
    made.admit('sale', 'scraper');
    clock.now = 100;
    made.admit('query', 'scraper');
    expect(made.stats().refused).toEqual({ rate: 1, query: 0, sale: 0 });
  });

  it('rejects sales with a retry delay, but admits a cancel', () => {
    const { made } = admission({ inFlightMin: 2, inFlightMax: 2, eventLoopDelay: 100 });
    made.admit('sale', 'a');
    expect(made.salesCapacity('a')).toBe(0);
    made.admit('sale', 'b');
    expect(refusal(() => made.admit('sale', 'c'))).toMatchObject({
      reason: 'SERVER_BUSY',
      retryAfterMs: 100,
    });
    made.admit('settle', 'a');
    made.release('a', 2);
    made.release('b');
    expect(made.stats()).toMatchObject({ inFlight: 0, refused: { sale: 1 } });
  });
});

describe('the kind of an encoded command', () => {
  const encoded = (body: pb.Command.$Properties): Uint8Array =>
    pb.Command.encode({ requestId: 'r-1', notAfterMs: 1_800_000_000_000, ...body }).finish();

  it('is sale if it takes seats or writes, and settle if it frees seats or asks for an outcome', () => {
    for (const body of [
      { purchase: {} },
      { publish: {} },
      { setSale: {} },
      { kvPut: {} },
      { kvDecrement: {} },
    ])
      expect(workOf(encoded(body))).toBe('sale');
    for (const body of [{ confirm: {} }, { cancel: {} }, { refund: {} }, { getOutcome: {} }])
      expect(workOf(encoded(body))).toBe('settle');
  });

  it('is sale for malformed bytes, and is determined quickly', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
        expect(['sale', 'settle']).toContain(workOf(bytes));
      }),
    );
    expect(workOf(new Uint8Array(0))).toBe('sale');
    expect(workOf(Uint8Array.of(0x0a, 0xff, 0xff, 0xff, 0xff, 0x7f))).toBe('sale');
  });
});

it('a service has no query rate, and is still refused at the limit of the node', () => {
  const { made } = admission();
  const query = () => made.admit('query', 'services', 'service');
  for (let count = 0; count < 100; count += 1) {
    query();
    made.release('services');
  }
  const flood = () => {
    for (let count = 0; count < 100; count += 1) query();
  };
  expect(refusal(flood).reason).toBe('SERVER_BUSY');
});

describe('a node that completes 300 of 1,200 offered sales a second', () => {
  /** Returns the mean wait of the last 20 s of a minute. */
  function flood(inFlightMin: number, everyMs = 10) {
    const { made, clock } = admission({ inFlightMin, inFlightMax: 65_536, eventLoopDelay: 150 });
    const queue: number[] = [];
    const waits: number[] = [];
    for (; clock.now < 60_000; clock.now += 10) {
      const admitted = Math.min(12, made.salesCapacity('shop'));
      if (admitted < 12) made.refuse('sale', 12 - admitted);
      made.begin('shop', admitted);
      queue.push(...Array(admitted).fill(clock.now));
      for (const beganMs of queue.splice(0, clock.now % everyMs === 0 ? (3 * everyMs) / 10 : 0)) {
        made.release('shop', 1, clock.now - beganMs);
        if (clock.now >= 40_000) waits.push(clock.now - beganMs);
      }
    }
    expect(waits).toHaveLength(6_000);
    return { made, clock, waitMs: waits.reduce((sum, ms) => sum + ms) / waits.length };
  }

  it('lets a sale wait for about a second, and admits a burst again afterwards', () => {
    const { made, clock, waitMs } = flood(0);
    expect(waitMs).toBeLessThan(1_300);
    for (let second = 0; second < 20; second += 1) {
      clock.now += 1_000;
      made.salesCapacity('shop');
    }
    expect(made.stats().limit).toBe(8_192);
  });

  it('bounds the wait if the sales end in bursts, between which intervals are empty', () => {
    expect(flood(0, 800).waitMs).toBeLessThan(1_700);
  });

  it('keeps a configured inFlightMin', () => {
    expect(flood(2_048).waitMs).toBeGreaterThan(3_000);
  });
});
