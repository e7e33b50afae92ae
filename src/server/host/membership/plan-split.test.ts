import { describe, expect, it } from 'vitest';
import { lineKey, plainKey, prefixEnd, trainKey } from '../../../proto/keys.js';
import { boundaryKey } from '../../../rules/cluster/boundary.js';
import { GROUPS_MAX } from '../../../shard/placement-check.js';
import { planSplit, SPLIT_CONCURRENCY, type SplitView } from './plan-split.js';

const CHILD = 9;
const AT = trainKey('jinghu', 'G5');

/** Group 2 holds jinghu. Placement knows the group and has reserved a group id, and no other change is in progress. */
const viewOf = (over: Partial<SplitView> = {}): SplitView => ({
  range: { start: lineKey('jinghu'), end: prefixEnd(lineKey('jinghu')) },
  rangeVersion: 1,
  placed: { rangeVersion: 1, reserved: CHILD },
  groups: 3,
  holderOf: () => ({ group: 2, start: lineKey('jinghu') }),
  isLeaderless: () => false,
  migrating: false,
  splitting: 0,
  lowersAckQuorum: false,
  ...over,
});
const plan = (over: Partial<SplitView> = {}, key: Uint8Array = AT) =>
  planSplit(2, viewOf(over), key, 0, GROUPS_MAX);

describe('a split', () => {
  it('is ordered with the id that the placement driver assigned', () => {
    expect(plan()).toMatchObject({ kind: 'splitGroup', child: CHILD });
  });

  it('does not overtake a request that lowers the ack quorum, but stays done once it is done', () => {
    expect(plan({ lowersAckQuorum: true })).toMatchObject({ kind: 'refused', reason: 'CHANGE_PENDING' });
    expect(plan({ lowersAckQuorum: true, holderOf: () => ({ group: CHILD, start: AT }) }).kind).toBe('done');
  });

  it('waits only while its node is running the maximum number of splits', () => {
    expect(plan({ splitting: SPLIT_CONCURRENCY - 1 }).kind).toBe('splitGroup');
    expect(plan({ splitting: SPLIT_CONCURRENCY })).toEqual({
      kind: 'wait',
      doing: `this node is already splitting ${SPLIT_CONCURRENCY} other groups, which is the maximum`,
    });
  });

  it('is rejected only when the cluster has the maximum number of groups', () => {
    expect(plan({ groups: GROUPS_MAX - 1 }).kind).toBe('splitGroup');
    expect(plan({ groups: GROUPS_MAX })).toMatchObject({
      kind: 'refused',
      reason: 'SPLIT_IMPOSSIBLE',
      message: expect.stringContaining(`already has ${GROUPS_MAX} groups`) as string,
    });
  });

  it('is rejected outside the range, and at a key that is not a valid boundary', () => {
    const elsewhere = trainKey('huning', 'G5');
    for (const key of [elsewhere, plainKey('k'), AT.subarray(0, AT.length - 2)])
      expect(plan({ holderOf: () => undefined }, key)).toMatchObject({
        kind: 'refused',
        reason: 'SPLIT_KEY_INVALID',
      });
  });

  it('of plain keys waits until they are migrated', () => {
    const range = { start: plainKey('a'), end: plainKey('z') };
    const keys = { range, holderOf: () => ({ group: 2, start: range.start }) };
    expect(plan({ ...keys, migrating: true }, plainKey('m'))).toEqual({
      kind: 'wait',
      doing: expect.stringContaining('is migrating its plain keys') as string,
    });
    expect(plan(keys, plainKey('m'))).toMatchObject({ kind: 'splitGroup', key: plainKey('m') });
  });

  it('is rejected at an invalid date, because a split cannot be undone', () => {
    expect(plan({}, boundaryKey({ line: 'jinghu', train: 'G5', date: '2026-12-31' })).kind).toBe(
      'splitGroup',
    );
    for (const date of ['2026-13-01', '2026-02-29', 'tomorrow'])
      expect(plan({}, boundaryKey({ line: 'jinghu', train: 'G5', date }))).toMatchObject({
        kind: 'refused',
        reason: 'SPLIT_KEY_INVALID',
        message: expect.stringContaining(`${date} is not a valid date`) as string,
      });
  });

  it('at either edge of the range is done already', () => {
    expect(plan({}, lineKey('jinghu'))).toEqual({ kind: 'done' });
    expect(plan({ range: { start: lineKey('jinghu'), end: AT } })).toEqual({ kind: 'done' });
  });
});
