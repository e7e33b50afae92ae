/** Records the answer to each request id and replays it for retries. It also implements GetOutcome. */

import { fail } from '../../../env/invariant.js';
import { isGeneratedId } from '../../../proto/generated-ids.js';
import { pb } from '../../../proto/index.js';
import { NOT_AFTER_AHEAD_MS_MAX, OWN_ID_KEPT_MS } from '../limits.js';
import { describeOrder, recordedPart, stopRulesOf } from '../orders/order.js';
import { type Result, refusal } from '../refusals.js';
import { generatedExpiry, hasPassed, isPassing, mayBeSwept } from '../requests/id-lifetime.js';
import { isOrder, keepUntil, type RequestLog, type RequestRecord } from '../requests/request-record.js';
import type { Run } from '../runs/run.js';
import type { Applying, ApplyingCommand, Home } from './applying.js';
import { omitsRecords } from './keys/plain-commands.js';
import { pointedRecord } from './keys/transaction-ids.js';

/**
 * Returns the records among which a request id is found. An id in the generated format is never in the request tree, so the usual sale
 * does not read that tree.
 */
export function recordsOf({ state }: Applying, home: Home, requestId: string, isOwnId: boolean): RequestLog {
  if (home.kind === 'plain') return home.keys;
  const { requests, bucket } = home.run;
  if ((!isOwnId && state.requestTree.nextSweepMs === 0) || isGeneratedId(requestId)) return requests;
  return state.requestTree.logOf(bucket, requests, isOwnId);
}

/** @param run the record's run, or undefined for plain keys */
export function recordedAnswer(
  { state }: Applying,
  record: RequestRecord,
  run: Run | undefined,
): pb.Answer.$Properties {
  const answer = firstAnswer(record, run);
  if (state.rules.marksReplays && record.outcome.kind !== 'abandoned')
    answer.firstNotAfterMs = record.notAfterMs;
  return answer;
}

function firstAnswer(record: RequestRecord, run: Run | undefined): pb.Answer.$Properties {
  const { requestId, outcome } = record;
  const position = { group: record.group, index: record.index };
  switch (outcome.kind) {
    case 'answer': {
      const answer = pb.Answer.decode(outcome.bytes);
      const { order } = answer;
      if (!order) return answer;
      const ends = { fromStop: order.fromStop, toStop: order.toStop };
      // Modify the decoded message, because a copy would lose the default values that its prototype provides.
      const plan = run?.plan?.at(order.planVersion || 1) ?? fail('an order without a plan');
      Object.assign(order, stopRulesOf(ends, plan));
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
    untilMs: at.isOwnId && !isPassing(answer) ? at.nowMs + OWN_ID_KEPT_MS : notAfterMs,
    outcome: { kind: 'answer', bytes },
  });
}

/**
 * Returns the outcome of another request id, and makes that outcome final. If that request has not run, it is recorded as
 * abandoned. If the request still arrives later, it either finds that record or has expired, so it can never run. GetOutcome
 * needs no record of its own, because repeating it gives the same result.
 */
export function getOutcome(at: ApplyingCommand, home: Home, asked: pb.GetOutcome): Result {
  const requestId = asked.askedRequestId;
  const idExpiryMs = at.state.rules.keepsOwnIdsForADay ? generatedExpiry(requestId, at.nowMs) : undefined;
  const isOwnId = at.state.rules.keepsOwnIdsForADay && idExpiryMs === undefined;
  const run = home.kind === 'run' ? home.run : undefined;
  const table = recordsOf(at, home, requestId, isOwnId);
  const rowKey = home.row(requestId);
  const found = table.get(rowKey) ?? (run ? undefined : pointedRecord(at, table, asked.key, requestId));
  const { group, index, caller } = at;
  const askedNotAfterMs = asked.askedNotAfterMs;
  const cannotCome = askedNotAfterMs > 0 && askedNotAfterMs < at.nowMs;
  const onlyReads = isOwnId && asked.leavesOpen === true;
  // Keep the record until every attempt of the request that may already have been sent has expired. An ended order stays a day longer.
  const keptMs = isOwnId && !isOrder(found) ? OWN_ID_KEPT_MS : NOT_AFTER_AHEAD_MS_MAX;
  const untilMs = Math.max(askedNotAfterMs, at.notAfterMs, at.nowMs + keptMs);
  if (found !== undefined && !(onlyReads && hasPassed(found, askedNotAfterMs))) {
    if (isOwnId ? !onlyReads : at.rules.keepsOutcomes && !cannotCome)
      keepUntil(table, found, untilMs, at.state.countsForgotten);
    return { asked: recordedAnswer(at, found, run) };
  }
  // The request has expired and can never run, so no record is needed. If it did run, its record may have been deleted.
  const expired = { requestId, position: { group, index }, refusal: refusal('REQUEST_EXPIRED') };
  if (cannotCome) {
    at.state.forget(askedNotAfterMs);
    return { asked: expired };
  }
  if (onlyReads || (idExpiryMs !== undefined && mayBeSwept(requestId, idExpiryMs, at.nowMs)))
    return { asked: expired };
  // It is unknown whether the request ran if its record may have been deleted early, after the group's time was set back, or if it
  // may have left no record.
  const isForgotten = at.nowMs <= at.state.forgottenMs || (run === undefined && omitsRecords(at, asked.key));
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
  return { asked: recordedAnswer(at, record, run) };
}
