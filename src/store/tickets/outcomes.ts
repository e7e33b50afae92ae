/** Answers of request ids: the one given before, byte for byte, and what GetOutcome finds or writes. */

import { fail } from '../../env/invariant.js';
import { pb } from '../../proto/index.js';
import type { ApplyingCommand } from './applying.js';
import { NOT_AFTER_AHEAD_MS_MAX } from './limits.js';
import { describeOrder, recordedPart, stopRulesOf } from './order.js';
import { type Result, refusal } from './refusals.js';
import { keepUntil, type RequestLog, type RequestRecord } from './request-record.js';
import type { Run } from './run.js';

/** @param run of the record; undefined for plain keys */
export function recordedAnswer(record: RequestRecord, run: Run | undefined): pb.Answer.$Properties {
  const { requestId, outcome } = record;
  const position = { group: record.group, index: record.index };
  switch (outcome.kind) {
    case 'answer': {
      const answer = pb.Answer.decode(outcome.bytes);
      const { order } = answer;
      if (!order) return answer;
      const ends = { fromStop: order.fromStop ?? 0, toStop: order.toStop ?? 0 };
      // Into the message itself: a copy would have no defaults for what is not on the wire.
      Object.assign(order, stopRulesOf(ends, run?.plan ?? fail('an order without a plan')));
      return answer;
    }
    case 'abandoned':
      return { requestId, position, refusal: refusal('ABANDONED') };
    case 'order': {
      const plan = run?.plan ?? fail('an order without a plan');
      return {
        requestId,
        position,
        order: describeOrder(run ?? fail('checked'), requestId, outcome.order, plan, 'bought'),
      };
    }
  }
}

/** Records the answer to a request id that has no record yet, unless the command may be tried again. */
export function recordAnswer(at: ApplyingCommand, table: RequestLog, answer: pb.Answer.$Properties): void {
  if (answer.unrecorded) return;
  const { rowKey: key, caller, requestId, hash, notAfterMs, group, index } = at;
  const { order } = answer;
  const bytes = pb.Answer.encode(order ? { ...answer, order: recordedPart(order) } : answer).finish();
  table.add({
    key,
    caller,
    requestId,
    hash,
    notAfterMs,
    group,
    index,
    untilMs: notAfterMs,
    outcome: { kind: 'answer', bytes },
  });
}

/** What is told stays so: whichever copy of the id comes later meets its row, or its own notAfter has passed.
 *  @param rowKey of the id asked after. Needs no record of its own: asking again finds the same. */
export function getOutcome(
  at: ApplyingCommand,
  table: RequestLog,
  run: Run | undefined,
  asked: pb.GetOutcome.$Properties,
  rowKey: string,
): Result {
  const found = table.get(rowKey);
  const requestId = asked.askedRequestId ?? '';
  const { group, index, caller } = at;
  const askedNotAfterMs = asked.askedNotAfterMs ?? 0;
  const cannotCome = askedNotAfterMs > 0 && askedNotAfterMs < at.nowMs;
  // Whatever notAfter the id may come with, it is refused later than this.
  const untilMs = Math.max(askedNotAfterMs, at.notAfterMs, at.nowMs + NOT_AFTER_AHEAD_MS_MAX);
  if (found !== undefined) {
    if (at.keepsOutcomes && !cannotCome) keepUntil(table, found, untilMs, at.state.countsForgotten);
    return { asked: recordedAnswer(found, run) };
  }
  // Later than its notAfter the id can never run, and if it did run, its row may have been swept: nothing to write.
  const expired = { requestId, position: { group, index }, refusal: refusal('REQUEST_EXPIRED') };
  if (cannotCome) {
    at.state.forget(askedNotAfterMs);
    return { asked: expired };
  }
  // Its row may have been swept while the group's time was ahead: nobody knows whether it ran.
  const isForgotten = at.nowMs <= at.state.forgottenMs;
  const record: RequestRecord = {
    key: rowKey,
    caller,
    requestId,
    hash: { low: 0, high: 0 },
    notAfterMs: askedNotAfterMs,
    group,
    index,
    outcome: isForgotten
      ? { kind: 'answer', bytes: pb.Answer.encode(expired).finish() }
      : { kind: 'abandoned' },
    untilMs,
  };
  table.add(record);
  return { asked: recordedAnswer(record, run) };
}
