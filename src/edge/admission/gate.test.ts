/** Offers requests to gates at fixed rates, in front of a model of a store, on a virtual clock. */
import { expect, it } from 'vitest';
import { VirtualClock } from '../../client/testing/virtual-clock.js';
import { Gate, type GatePolicy } from './gate.js';

const POLICY = { floor: 16, targetMs: 400, waitingMax: 128, waitMsMax: 1_000 };
const STEP_MS = 50;
const TIMEOUT_MS = 10_000;

interface Load {
  readonly perSecond: number;
  /** The load is spread over this many lines. */
  readonly lines?: number;
  /** Its lines have no quorum, so its requests wait until they time out. */
  readonly isStalled?: true;
  readonly gate?: Gate;
}

/** The store serves one request at a time, and `capacity` in a second. */
function scene(capacity: number, policy: Partial<GatePolicy> = {}) {
  const clock = new VirtualClock();
  const store = { roundTripMs: 10, idleAtMs: 0, begun: 0, refused: 0 };
  const gateWith = (own: Partial<GatePolicy>): Gate =>
    new Gate({ ...POLICY, onRefused: () => store.refused++, ...own }, clock);
  const gate = gateWith(policy);
  const serve = ({ isStalled }: Load): Promise<void> =>
    new Promise((resolve, reject) => {
      store.begun += 1;
      if (isStalled) return void clock.after(TIMEOUT_MS, () => reject(new Error('timeout')));
      store.idleAtMs = Math.max(store.idleAtMs, clock.monotonicMs()) + 1_000 / capacity;
      clock.after(store.idleAtMs - clock.monotonicMs() + store.roundTripMs, resolve);
    });
  /** Returns the outcomes for each load. Requests that end later are still added. */
  async function offer(seconds: number, ...loads: Load[]) {
    const results = loads.map(() => ({ sent: 0, failed: 0, tookMs: [] as number[] }));
    for (let ms = STEP_MS; ms <= seconds * 1_000; ms += STEP_MS) {
      const sentMs = clock.monotonicMs();
      for (const [at, load] of loads.entries())
        for (const result = results[at]!; result.sent < (load.perSecond * ms) / 1_000; result.sent += 1)
          (load.gate ?? gate)
            .run(`${at}/${result.sent % (load.lines ?? 50)}`, () => serve(load))
            .then(
              () => result.tookMs.push(clock.monotonicMs() - sentMs),
              () => result.failed++,
            );
      await clock.advance(STEP_MS);
    }
    return results;
  }
  return { clock, store, gate, gateWith, offer };
}

const median = (values: number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;

it.each([
  [50, 50],
  [400, 50],
  [400, 1],
])(
  'keeps a store of %d a second busy and prompt in a flood for %d lines, and then recovers',
  async (capacity, lines) => {
    const { offer, store, clock } = scene(capacity);
    await offer(6, { perSecond: 4 * capacity, lines });
    const [flood] = await offer(6, { perSecond: 4 * capacity, lines });
    await offer(2, { perSecond: capacity / 2, lines });
    const [after] = await offer(2, { perSecond: capacity / 2, lines });
    await clock.advance(2_000);
    expect(flood!.tookMs.length).toBeGreaterThan(0.95 * 6 * capacity);
    expect(median(flood!.tookMs)).toBeLessThan(1.5 * POLICY.targetMs);
    expect(after!.failed).toBe(0);
    expect(median(after!.tookMs)).toBeLessThan(100);
    expect(store.begun + store.refused).toBe(50 * capacity);
    expect(clock.timers).toBe(0);
  },
);

it.each([300, 1_500])('refuses nothing because of a round trip of %d ms, far above the floor', async (ms) => {
  const { offer, store } = scene(1_000);
  store.roundTripMs = ms;
  for (const perSecond of [10, 20, 40, 80, 120]) await offer(4, { perSecond });
  expect(store.refused).toBe(0);
});

it('starves none of a few callers who each wait for their response', async () => {
  const { gate, store, clock } = scene(100, { floor: 4, targetMs: 0 });
  let idleAtMs = 0;
  const serve = () =>
    new Promise<void>((resolve) => {
      idleAtMs = Math.max(idleAtMs, clock.monotonicMs()) + 10;
      clock.after(idleAtMs - clock.monotonicMs(), resolve);
    });
  const callers = Array.from({ length: 32 }, async () => {
    while (clock.monotonicMs() < 3_000) await gate.run('east', serve).catch(() => {});
  });
  await clock.advance(5_000);
  await Promise.all(callers);
  expect(store.refused).toBe(0);
});

it('does not take a very slow store for stalled lines', async () => {
  const { offer, store, clock } = scene(3);
  await offer(60, { perSecond: 40 });
  expect(store.idleAtMs - clock.monotonicMs()).toBeLessThan(TIMEOUT_MS);
});

it('does not take the delay of a flood for a round trip', async () => {
  const { offer, store, clock } = scene(10);
  await offer(3, { perSecond: 2 });
  await offer(30, { perSecond: 100 });
  expect(store.idleAtMs - clock.monotonicMs()).toBeLessThan(1.25 * POLICY.floor * 100);
});

it('learns a round trip that becomes longer under load', async () => {
  const { offer, store } = scene(1_000);
  await offer(3, { perSecond: 100 });
  store.roundTripMs = 800;
  await offer(10, { perSecond: 100 });
  expect(await offer(5, { perSecond: 100 })).toMatchObject([{ failed: 0 }]);
});

it('does not delay the other lines during a flood for a line without a quorum', async () => {
  const { offer } = scene(200);
  const [stalled, others] = await offer(
    12,
    { perSecond: 500, lines: 1, isStalled: true },
    { perSecond: 100 },
  );
  expect(stalled!.failed).toBeGreaterThan(5_000);
  expect(others!.failed).toBe(0);
  expect(Math.max(...others!.tookMs)).toBeLessThan(100);
});

it('keeps selling while several lines have no quorum', async () => {
  const { offer } = scene(200);
  const [, others] = await offer(12, { perSecond: 20, lines: 5, isStalled: true }, { perSecond: 100 });
  expect(others!.failed).toBe(0);
});

it('gives a lower class only its floor while a higher class is congested', async () => {
  const { offer, gate, gateWith } = scene(200);
  const lower = { perSecond: 400, gate: gateWith({ floor: 4, yieldsTo: [gate] }) };
  await offer(2, lower);
  await offer(5, lower, { perSecond: 400 });
  const [low, high] = await offer(4, lower, { perSecond: 400 });
  expect(low!.tookMs.length).toBeGreaterThan(20);
  expect(high!.tookMs.length).toBeGreaterThan(4 * low!.tookMs.length);
});

it('falls to its floor, and no further, behind a backlog of a higher class', async () => {
  const { offer, store } = scene(1_000, { backlog: () => 1_000 });
  store.roundTripMs = 200;
  await offer(2, { perSecond: 400, lines: 1 });
  expect(store.begun).toBe(10 * POLICY.floor);
});
