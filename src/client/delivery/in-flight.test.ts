import { expect, test } from 'vitest';
import { IN_FLIGHT_MAX, InFlight } from './in-flight.js';

const BATCH = { writtenMs: 0, requests: 1, bytes: 1 };
const request = (): object => ({});

test('each request is taken once, by its sequence number', () => {
  const inFlight = new InFlight<object>();
  const [one, other] = [request(), request()];
  const [first, second] = [inFlight.add(one, BATCH), inFlight.add(other, BATCH)];
  expect(second).toBeGreaterThan(first);
  expect(inFlight.take(second)).toBe(other);
  expect(inFlight.take(second)).toBeUndefined();
  expect(inFlight.all()).toEqual([{ sequence: first, request: one, batch: BATCH }]);
  inFlight.remove(one);
  inFlight.remove(other);
  expect(inFlight.size).toBe(0);
});

test('a slow request keeps its slot, however many follow it', () => {
  const inFlight = new InFlight<object>();
  const late = request();
  const sequence = inFlight.add(late, BATCH);
  const others = new Set<number>();
  for (let at = 0; at < 3 * IN_FLIGHT_MAX; at += 1) {
    const other = request();
    const its = inFlight.add(other, BATCH);
    others.add(its);
    expect(inFlight.take(its)).toBe(other);
  }
  expect(others.size).toBe(3 * IN_FLIGHT_MAX);
  expect(inFlight.take(sequence + IN_FLIGHT_MAX)).toBeUndefined();
  expect(inFlight.take(sequence)).toBe(late);
});

test('an unknown sequence number matches no request', () => {
  const inFlight = new InFlight<object>();
  inFlight.add(request(), BATCH);
  for (const sequence of [0, -1, 0.5, 2, Number.NaN, 2 ** 53])
    expect(inFlight.take(sequence)).toBeUndefined();
  expect(inFlight.size).toBe(1);
});
