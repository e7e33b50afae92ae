import { describe, expect, it } from 'vitest';
import { describeRange } from '../rules/cluster/boundary.js';
import type { PlacementMachine } from './placement-machine.js';
import { apply, bootstrapped, line } from './testing/machine.js';

/** Registers a line for each character. */
const register = (machine: PlacementMachine, ids: string, linesPerGroup: number) =>
  apply(machine, { registerLines: { lines: [...ids].map((id) => line(id)), linesPerGroup } });
const ranges = ({ view }: PlacementMachine) =>
  view
    .groups()
    .slice(2)
    .map(({ range }) => describeRange(range));

describe('lines that share groups', () => {
  it('are sorted, and cut after the given number and at each existing range', () => {
    const machine = bootstrapped();
    register(machine, 'f', 1);
    expect(register(machine, 'hgfedcbaa', 3)).toMatchObject({ response: { created: 3 } });
    expect(ranges(machine)).toEqual(['f', 'lines from a to c', 'lines from d to e', 'lines from g to h']);
  });

  it('are joined by a later line inside their range, which never grows', () => {
    const machine = bootstrapped();
    register(machine, 'bd', 10);
    expect(register(machine, 'c', 1)).toMatchObject({ response: { created: 0, lines: [{ group: 2 }] } });
    register(machine, 'ae', 10);
    expect(ranges(machine)).toEqual(['lines from b to d', 'a', 'e']);
  });

  it('are sorted by their UTF-8, and not as JavaScript sorts strings', () => {
    const machine = bootstrapped();
    register(machine, '𠀀Ａa', 2);
    expect(ranges(machine)).toEqual(['lines from a to Ａ', '𠀀']);
  });

  it('are at most 64', () => {
    expect(register(bootstrapped(), 'ab', 64).kind).toBe('registered');
    expect(register(bootstrapped(), 'ab', 65)).toMatchObject({ reason: 'INVALID_REQUEST' });
  });
});
