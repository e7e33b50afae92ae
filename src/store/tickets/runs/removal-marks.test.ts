import { describe, expect, it } from 'vitest';
import type { pb } from '../../../proto/index.js';
import { SHARED_GROUPS_ENTRY_FORMAT } from '../../../proto/versions.js';
import { keyAfterLine, lineRange } from '../../../rules/cluster/line-ranges.js';
import { DAY_MS } from '../../../rules/dates.js';
import { follow, publish, purchase, RUN, retire, seal, setSale, T0 } from '../testing/commands.js';
import { cut } from '../testing/cut.js';
import { Consumer } from '../testing/key-group.js';
import { Replica, WHOLE_RANGE } from '../testing/replica.js';

const EXPIRED = expect.objectContaining({ reason: 'CURSOR_EXPIRED' }) as Error;
const QUIET = 'huning';
const LATER_MS = T0 + 60 * DAY_MS;
const SWEEP = setSale(false, { requestId: 'sweeps' });

function send(replica: Replica, nowMs: number, ...commands: pb.Command.$Properties[]): void {
  for (const command of commands)
    expect(replica.one(nowMs, { ...command, notAfterMs: nowMs }).refusal).toBeUndefined();
}

/** Returns a group of two lines with a refunded order, and creates consumers that have not seen that order. */
function shared(format = SHARED_GROUPS_ENTRY_FORMAT) {
  const replica = new Replica(7, undefined, { ...WHOLE_RANGE, ...lineRange(QUIET, RUN.line) });
  replica.format = format;
  for (const line of [QUIET, RUN.line])
    send(replica, T0, publish({ run: { ...RUN, line } }, { requestId: line }));
  const first = new Consumer('orders');
  first.pass(replica);
  send(replica, T0, purchase({}, { requestId: 'a' }), follow('refund', 'a', { requestId: 'refund' }));
  const late = (line?: string) =>
    new Consumer('orders', first.progress, '', line === undefined ? undefined : lineRange(line));
  return { replica, late };
}

describe('an order that is removed from a shared group', () => {
  it.each([
    ['its retention has ended', [SWEEP]],
    ['its run was archived', [seal(), retire()]],
  ])(
    'expires only the cursors that cover its line once %s, also after a restart and a split',
    (_, commands) => {
      const { replica, late } = shared();
      send(replica, LATER_MS, ...commands);
      replica.restart();
      expect(late(QUIET).pass(replica)).toEqual([]);
      for (const consumer of [late(RUN.line), late()]) expect(() => consumer.pass(replica)).toThrow(EXPIRED);
      const { left, right } = cut(replica, keyAfterLine(QUIET));
      expect(late().pass(left)).toEqual([]);
      expect(() => late(RUN.line).pass(right)).toThrow(EXPIRED);
    },
  );

  it('by an entry of the older format leaves the same rows on a replica that has restarted since', () => {
    const [restarted, running] = [true, false].map((restarts) => {
      const { replica, late } = shared(SHARED_GROUPS_ENTRY_FORMAT - 1);
      send(replica, LATER_MS, SWEEP);
      if (restarts) replica.restart();
      replica.format = SHARED_GROUPS_ENTRY_FORMAT;
      send(replica, LATER_MS, setSale(true, { requestId: 'opens' }));
      expect(() => late(RUN.line).pass(replica)).toThrow(EXPIRED);
      replica.checkpoint();
      return replica.store.dump();
    });
    expect(restarted).toEqual(running);
  });
});
