import { expect, it } from 'vitest';
import type { RunKey } from '../../../client/index.js';
import { RunChanges } from './run-changes.js';

const runOf = (at: number): RunKey => ({ line: 'main', train: `T${at}`, date: '2026-12-01' });

it('lists the runs that have changed since each position', () => {
  const changes = new RunChanges();
  const start = changes.position;
  changes.add(runOf(1));
  const middle = changes.position;
  changes.add(runOf(2));
  expect(changes.since(start)).toEqual([runOf(1), runOf(2)]);
  expect(changes.since(middle)).toEqual([runOf(2)]);
  expect(changes.since(changes.position)).toEqual([]);
});

it('reports a change of all runs even to a reader that was up to date, and only once', () => {
  const changes = new RunChanges();
  const before = changes.position;
  changes.addAll();
  expect(changes.since(before)).toBeUndefined();
  expect(changes.since(changes.position)).toEqual([]);
});

it('never omits a change when its list overflows', () => {
  const changes = new RunChanges();
  let overflows = 0;
  for (let at = 0; at < 20_000; at += 1) {
    const { position } = changes;
    changes.add(runOf(at));
    const found = changes.since(position);
    if (found === undefined) overflows += 1;
    else expect(found.map(({ train }) => train).join()).toBe(`T${at}`);
  }
  expect(overflows).toBe(2);
});
