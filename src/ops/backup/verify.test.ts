import { describe, expect, it } from 'vitest';
import { checkRanges } from './verify.js';

const key = (at: number): Buffer => Buffer.from(at.toString(16).padStart(8, '0'), 'hex');

/** Groups 1 to `count` with adjacent ranges, as the placement driver lists them and as a manifest has them. */
function cluster(count: number) {
  const placed = Array.from({ length: count }, (_, at) => ({
    group: at + 1,
    range: { start: key(at), end: key(at + 1) },
  }));
  const saved = new Map(
    placed.map(({ group, range }) => [
      group,
      { rangeStart: range.start.toString('hex'), rangeEnd: range.end.toString('hex') },
    ]),
  );
  return { placed, saved };
}

describe('the key ranges of a snapshot', () => {
  it('are rejected if a group is missing', () => {
    const { placed, saved } = cluster(3);
    saved.delete(2);
    expect(() => checkRanges(saved, placed)).toThrow('group 2 is missing');
  });

  it('are rejected if a group was saved with another range', () => {
    const { placed, saved } = cluster(3);
    saved.set(2, { rangeStart: '00000001', rangeEnd: '00000003' });
    expect(() => checkRanges(saved, placed)).toThrow('the key range of group 2 differs');
  });

  it('are rejected if the placement driver does not list a saved group', () => {
    const { placed, saved } = cluster(3);
    expect(() => checkRanges(saved, placed.slice(0, 2))).toThrow(
      'group 3 is unknown to the placement driver',
    );
  });

  it('are checked with a constant number of steps for each group', () => {
    const { placed, saved } = cluster(2_000);
    let reads = 0;
    const counted = placed.map(({ group, range }) => ({
      range,
      get group() {
        reads += 1;
        return group;
      },
    }));
    checkRanges(saved, counted);
    expect(reads).toBeLessThanOrEqual(4 * placed.length);
  });
});
