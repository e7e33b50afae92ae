/** Tests which commands and responses a node allows at the cluster level that it knows. */
import { describe, expect, it } from 'vitest';
import { pb } from '../../../proto/index.js';
import {
  ENTRY_FORMAT,
  LEVEL_OF,
  LONG_RUNS_ENTRY_FORMAT,
  OUTCOME_ENTRY_FORMAT,
  STOP_RULES_ENTRY_FORMAT,
  TIME_ENTRY_FORMAT,
} from '../../../proto/versions.js';
import type { PlacementView } from '../../../shard/placement-view.js';
import type { HostedReplica } from '../replica/hosted-replica.js';
import { CommandChecks } from './command-checks.js';

/** @param node has only the members that the test reads */
const checksOf = (node: object, outbox?: object): CommandChecks =>
  new CommandChecks(...([node, {}, {}, outbox] as ConstructorParameters<typeof CommandChecks>));

const knowing = (revision: number, level: number): CommandChecks => {
  const view = { revision, level } as PlacementView;
  return checksOf({ config: { nodeId: 'n1' }, view });
};

describe('a leader', () => {
  it('writes the newer entry format once the cluster level supports it', () => {
    expect([1, 2, 3, 4, 6, 8].map((level) => knowing(7, level).commandFormat())).toEqual([
      ENTRY_FORMAT,
      ENTRY_FORMAT,
      OUTCOME_ENTRY_FORMAT,
      STOP_RULES_ENTRY_FORMAT,
      TIME_ENTRY_FORMAT,
      LONG_RUNS_ENTRY_FORMAT,
    ]);
  });

  it('publishes no run whose rules an older replica would drop', () => {
    const plain = { stops: [{ station: 'A' }, { station: 'B' }] };
    const ruled = { stops: [{ station: 'A', boarding: pb.StopUse.STOP_USE_NONE }, { station: 'B' }] };
    expect(knowing(7, 3).levelBlocker({ publish: ruled })).toMatchObject({ reason: 'VERSION_TOO_OLD' });
    expect(knowing(0, 1).levelBlocker({ publish: ruled })).toMatchObject({ reason: 'NO_LEADER' });
    expect(knowing(7, 3).levelBlocker({ publish: plain })).toBeUndefined();
    expect(knowing(7, 4).levelBlocker({ publish: ruled })).toBeUndefined();
  });

  it('takes no command on a long run that an older replica would refuse', () => {
    const stops = Array.from({ length: 65 }, (_, at) => ({ station: `S${at}` }));
    for (const long of [{ publish: { stops } }, { purchase: { fromStop: 3, toStop: 64 } }]) {
      expect(knowing(7, 7).levelBlocker(long)).toMatchObject({ reason: 'VERSION_TOO_OLD' });
      expect(knowing(0, 1).levelBlocker(long)).toMatchObject({ reason: 'NO_LEADER' });
      expect(knowing(7, 8).levelBlocker(long)).toBeUndefined();
    }
    expect(knowing(7, 6).levelBlocker({ purchase: { fromStop: 3, toStop: 63 } })).toBeUndefined();
  });

  it('takes no price, and nothing about money and messages, that an older replica would drop', () => {
    const { ledger } = LEVEL_OF;
    for (const command of [
      { purchase: { fares: [1], currency: 'CNY' } },
      { refund: { owed: 0 } },
      { paid: { payment: 'p1' } },
      { told: { revision: 1 } },
    ]) {
      expect(knowing(7, ledger - 1).levelBlocker(command)).toMatchObject({ reason: 'VERSION_TOO_OLD' });
      expect(knowing(0, 1).levelBlocker(command)).toMatchObject({ reason: 'NO_LEADER' });
      expect(knowing(7, ledger).levelBlocker(command)).toBeUndefined();
    }
    for (const command of [{ purchase: { fares: [] } }, { refund: {} }])
      expect(knowing(7, ledger - 1).levelBlocker(command)).toBeUndefined();
  });

  it('reports no outcome before it knows the cluster level', () => {
    expect(knowing(0, 1).outcomeBlocker()).toMatchObject({ reason: 'NO_LEADER', retryAfterMs: 200 });
    expect(knowing(1, 1).outcomeBlocker()).toBeUndefined();
  });

  it.each([
    [['n1', 'n2'], 3, 30],
    [['n1'], 3, 0],
    [['n1', 'n2'], 4, 0],
    [['n1'], 1, 30],
  ])('says how late it can be when %j of %i voters have the same time', (agreeing, count, latestMs) => {
    const ids = Array.from({ length: count }, (_, at) => at + 1);
    const node = {
      liveness: { agrees: (id: string) => agreeing.includes(id) },
      config: { limits: { clockOffsetMsMax: 10 } },
    };
    const replica = {
      raft: { configuration: { voters: ids } },
      members: new Map(ids.map((id) => [id, { node: `n${id}` }])),
    };
    const checks = checksOf(node);
    expect(checks.latestMs(replica as unknown as HostedReplica, 10)).toBe(latestMs);
  });
});
