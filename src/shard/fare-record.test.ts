/** Tests the record of which lines have fares, through the state machine of group 0. */
import { expect, it } from 'vitest';
import { pb } from '../proto/index.js';
import { PLACEMENT_BUCKET } from './descriptor.js';
import type { PlacementMachine } from './placement-machine.js';
import { apply, bootstrapped, line, MemoryBucket, machineOn } from './testing/machine.js';

const { LINE_FARES_RECORDED: RECORDED, LINE_FARES_ASSUMED: ASSUMED } = pb.LineFares;

function withLines(...lines: string[]): PlacementMachine {
  const machine = bootstrapped();
  apply(machine, { registerLines: { lines: lines.map((each) => line(each)) } });
  return machine;
}

const faresOf = (machine: PlacementMachine) =>
  Object.fromEntries((machine.listLines().lines ?? []).map((each) => [each.line, each.fares]));

it('keeps a line recorded when later fares do not cover it, until it is forgotten', () => {
  const machine = withLines('a', 'b');
  apply(machine, { recordFares: { report: { withFares: ['a', 'unregistered'] } } });
  apply(machine, { recordFares: { report: { withFares: ['b'], withoutFares: ['a'] } } });
  expect(faresOf(machine)).toEqual({ a: RECORDED, b: RECORDED });
  apply(machine, { recordFares: { forget: ['a'] } });
  expect(faresOf(machine)).toEqual({ a: undefined, b: RECORDED });
});

it('assumes fares for the lines that no report has checked', () => {
  const machine = withLines('a', 'b');
  apply(machine, { recordFares: { report: { othersAssumed: true } } });
  expect(faresOf(machine)).toEqual({ a: ASSUMED, b: ASSUMED });
  apply(machine, { recordFares: { report: { withFares: ['a'], withoutFares: ['b'], othersAssumed: true } } });
  apply(machine, { registerLines: { lines: [line('c'), line('d')] } });
  apply(machine, { recordFares: { forget: ['d'] } });
  expect(faresOf(machine)).toEqual({ a: RECORDED, b: undefined, c: ASSUMED, d: undefined });
});

it('is restored from the rows of a checkpoint', () => {
  const store = new MemoryBucket();
  const machine = bootstrapped(store);
  apply(machine, { registerLines: { lines: [line('a'), line('b'), line('c')] } });
  apply(machine, { recordFares: { report: { withFares: ['a'], withoutFares: ['b'], othersAssumed: true } } });
  machine.flush();
  const restored = machineOn(store);
  restored.adopt(PLACEMENT_BUCKET, store.rows);
  expect(faresOf(restored)).toEqual({ a: RECORDED, b: undefined, c: ASSUMED });
});

it('advances the revision only if the record changes', () => {
  const machine = withLines('a');
  const before = machine.revision;
  for (let times = 0; times < 2; times += 1)
    apply(machine, { recordFares: { report: { withFares: ['a'] } } });
  expect(machine.revision).toBe(before + 1);
});
