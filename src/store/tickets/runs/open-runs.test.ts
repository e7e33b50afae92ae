import { describe, expect, it, vi } from 'vitest';
import { countOf } from '../orders/outbox.js';
import { readChanges } from '../reads/changes.js';
import { owedTally } from '../reads/outbox-reads.js';
import { publish, purchase, RUN, T0 } from '../testing/commands.js';
import { Replica } from '../testing/replica.js';
import { TOUCHED_RUNS_MAX, UNSETTLED_ROWS_MAX } from './open-runs.js';

const runOf = (at: number) => ({ ...RUN, line: `L${at % 10}`, train: `G${at}` });

/** Publishes runs on ten lines of one group. `buyAll` sends one purchase to each run, and `encoded` lists the runs that were flushed. */
function groupOf(count: number) {
  const replica = new Replica();
  replica.notes = true;
  const runs = Array.from({ length: count }, (_, at) => runOf(at));
  for (const run of runs) replica.one(T0, publish({ run }));
  replica.checkpoint();
  const buyAll = (): void => {
    for (const run of runs) replica.one(T0, purchase({ run }));
  };
  const flushes = runs.map((run) => vi.spyOn(replica.run(run), 'flush'));
  const encoded = (): number[] => flushes.flatMap(({ mock }, at) => mock.calls.map(() => at));
  return { replica, buyAll, encoded };
}

describe('a group with many changed runs', () => {
  it('encodes only the runs with many changed rows before a checkpoint', () => {
    const { replica, buyAll, encoded } = groupOf(300);
    // Each refusal has its own row. Run 8 takes a part of the rows that may wait, and run 7 needs more than all of them.
    for (let n = 0; n < 20; n += 1) replica.one(T0, purchase({ run: runOf(8) }));
    for (let n = 0; n < UNSETTLED_ROWS_MAX + 20; n += 1) replica.one(T0, purchase({ run: runOf(7) }));
    for (let round = 0; round < 4; round += 1) buyAll();
    expect(encoded()).toEqual([7]);
  });

  it('leaves a bounded number of runs to a checkpoint, and loses no order', () => {
    const { replica, buyAll, encoded } = groupOf(TOUCHED_RUNS_MAX + 2);
    buyAll();
    expect(encoded()).toEqual([0, 1]);
    replica.restart();
    expect(countOf(owedTally(replica.machine), 'messages')).toBe(TOUCHED_RUNS_MAX + 2);
  });

  it('reads its outbox and its feed without encoding a run, or counting an unchanged run again', () => {
    const { replica, buyAll, encoded } = groupOf(20);
    const { machine } = replica;
    const feed = (after: number) =>
      readChanges(machine, { kind: 'runs', start: '', end: '\xff', limit: 100, after, pass: undefined });
    buyAll();
    expect(countOf(owedTally(machine), 'messages')).toBe(20);
    const { after } = feed(0).progress;
    const tally = vi.spyOn(replica.run(runOf(0)).requests, 'tally');
    replica.one(T0, purchase({ run: runOf(1) }));
    expect(countOf(owedTally(machine), 'messages')).toBe(21);
    expect(feed(after).items.runs).toMatchObject([{ run: runOf(1) }]);
    expect(machine.state.outbox.unlisted.size).toBe(0);
    expect(tally).not.toHaveBeenCalled();
    expect(encoded()).toEqual([]);
  });
});

it('counts a refault when a sale reloads the orders of an evicted run, and only then', () => {
  const { replica, buyAll } = groupOf(3);
  const { cache } = replica;
  buyAll();
  replica.checkpoint();
  cache.trim(0);
  expect(cache.refaults).toBe(0);
  buyAll();
  buyAll();
  expect(cache.refaults).toBe(3);
});
