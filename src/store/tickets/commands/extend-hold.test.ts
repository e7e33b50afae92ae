import { describe, expect, it } from 'vitest';
import type { pb } from '../../../proto/index.js';
import { runKey } from '../../../proto/keys.js';
import { LEVEL_32_ENTRY_FORMAT } from '../../../proto/versions.js';
import { HOLD_MS_MAX } from '../limits.js';
import {
  extendHold,
  follow,
  MINUTE,
  publish,
  purchase,
  RUN,
  setSale,
  suspend,
  T0,
} from '../testing/commands.js';
import { cut } from '../testing/cut.js';
import { DEPARTURE_MS } from '../testing/linked-orders.js';
import { reasonOf } from '../testing/model-answers.js';
import { encodeEntry, Replica } from '../testing/replica.js';

function send(replica: Replica, timeMs: number, command: pb.Command.$Properties): pb.Answer.$Properties {
  const { rangeVersion } = replica.range;
  const sent = { command: { ...command, notAfterMs: timeMs + MINUTE }, rangeVersion };
  return replica.send(timeMs, sent)[0]!;
}

/** A run with the hold `h`, which ends five minutes after `startMs`. */
function held(startMs = T0, fares?: number[]): Replica {
  const replica = new Replica();
  send(replica, startMs, publish());
  send(replica, startMs, purchase({ holdMs: 5 * MINUTE, ...(fares && { fares }) }, { requestId: 'h' }));
  return replica;
}

describe('an extended hold', () => {
  it.each<[string, (replica: Replica) => unknown]>([
    ['nothing', () => {}],
    ['a restart', (replica) => replica.restart()],
    ['a snapshot', (replica) => replica.installSnapshot()],
    ['a split', (replica) => cut(replica, runKey(RUN.line, 'G0', RUN.date)).right],
  ])('ends at its new deadline after %s', (_, interrupt) => {
    const first = held();
    const untilMs = T0 + 21 * MINUTE;
    expect(send(first, T0 + MINUTE, extendHold('h', 20 * MINUTE)).order?.deadlineMs).toBe(untilMs);
    const next = interrupt(first);
    const replica = next instanceof Replica ? next : first;
    expect(send(replica, untilMs - 1, extendHold('h', 1)).order?.state).toBe('held');
    expect(replica.machine.nextDeadlineMs()).toBe(untilMs);
    const late = send(replica, untilMs, follow('confirm', 'h'));
    expect([reasonOf(late), late.present?.state]).toEqual(['HOLD_EXPIRED', 'expired']);
  });

  it('is never shortened, and a replay does not extend it again', () => {
    const replica = held();
    const extension = extendHold('h', 20 * MINUTE);
    send(replica, T0, extension);
    expect(send(replica, T0, extendHold('h', MINUTE)).order?.deadlineMs).toBe(T0 + 20 * MINUTE);
    expect(send(replica, T0 + 30_000, extension).present?.deadlineMs).toBe(T0 + 20 * MINUTE);
  });

  it("keeps its whole length if the group's time is set back", () => {
    const aheadMs = T0 + 120 * MINUTE;
    const replica = held(aheadMs);
    send(replica, aheadMs, extendHold('h', 20 * MINUTE));
    const command = { ...setSale(true), notAfterMs: T0 + MINUTE };
    replica.apply(encodeEntry(T0, [{ command }], { latestMs: T0 + 10_000 }));
    send(replica, T0, purchase());
    expect(replica.machine.nextDeadlineMs()).toBe(T0 + 20 * MINUTE);
  });
});

describe('an extension is refused', () => {
  it.each([
    ['24 hours from the start', T0 - 2 * HOLD_MS_MAX, T0 - HOLD_MS_MAX],
    ['the departure', T0, DEPARTURE_MS],
  ])('beyond %s, and the latest deadline that the refusal names is granted', (_, startMs, latestMs) => {
    const replica = held(startMs);
    const nowMs = startMs + MINUTE;
    const { refusal, present } = send(replica, nowMs, extendHold('h', latestMs - nowMs + 1));
    expect(refusal).toMatchObject({ reason: 'HOLD_LIMIT', metadata: { latestMs: String(latestMs) } });
    expect(present?.deadlineMs).toBe(startMs + 5 * MINUTE);
    expect(send(replica, nowMs, extendHold('h', latestMs - nowMs)).order?.deadlineMs).toBe(latestMs);
  });

  it.each([
    ['SALE_CLOSED', () => setSale(false)],
    ['SALE_CLOSED', () => suspend('suspend')],
    ['NOT_A_HOLD', () => follow('confirm', 'h')],
    ['ALREADY_CANCELLED', () => follow('cancel', 'h')],
  ])('with %s and the order, if the sale or the hold has ended', (reason, event) => {
    const replica = held();
    send(replica, T0, event());
    const answer = send(replica, T0, extendHold('h', 20 * MINUTE));
    expect([reasonOf(answer), answer.present?.deadlineMs]).toEqual([reason, T0 + 5 * MINUTE]);
  });

  it('for an order with a price', () => {
    expect(reasonOf(send(held(T0, [100]), T0, extendHold('h', 20 * MINUTE)))).toBe('HOLD_LIMIT');
  });

  it('in an entry of an older format', () => {
    const replica = held();
    replica.format = LEVEL_32_ENTRY_FORMAT - 1;
    expect(reasonOf(send(replica, T0, extendHold('h', 20 * MINUTE)))).toBe('INVALID_REQUEST');
  });
});
