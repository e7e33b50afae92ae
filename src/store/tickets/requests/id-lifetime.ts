/**
 * Decides how long a request id protects its command, from entry format 23 on. An id that the caller chose is recorded for a day. A
 * generated id needs no such record, because it contains its expiry and cannot run after that.
 */
import { expiryOf, isOrderId } from '../../../proto/generated-ids.js';
import { pb } from '../../../proto/index.js';
import { ENDED_ORDER_KEPT_MS, NOT_AFTER_AHEAD_MS_MAX } from '../limits.js';
import type { RequestRecord } from './request-record.js';

/** The expiry in a generated id is rounded up by less than this. */
const ROUNDING_MS = 1_000;

/**
 * Returns the time after which a generated id must not run, which is before its record can be deleted. It is undefined for an id that
 * the caller chose, and for one whose expiry is further ahead than that of any command.
 */
export function generatedExpiry(requestId: string, nowMs: number): number | undefined {
  const expiryMs = expiryOf(requestId);
  return expiryMs === undefined || expiryMs > nowMs + NOT_AFTER_AHEAD_MS_MAX
    ? undefined
    : expiryMs - ROUNDING_MS;
}

/** Whether a command with a generated id may have run, although its record is gone. */
export function mayBeSwept(requestId: string, expiryMs: number, nowMs: number): boolean {
  const keptMs = isOrderId(requestId) ? ENDED_ORDER_KEPT_MS - NOT_AFTER_AHEAD_MS_MAX : 0;
  return nowMs > expiryMs + keptMs;
}

const PASSING_REASONS: ReadonlySet<string> = new Set(['RUN_CHANGING', 'NOT_YET_ON_SALE']);

/**
 * Whether a refusal names a condition that ends by itself. Its record lasts only until the command expires. It stops the other attempts
 * of the same call, but a later call with the id may run.
 */
export const isPassing = ({ refusal }: pb.Answer.$Properties): boolean =>
  PASSING_REASONS.has(refusal?.reason ?? '');

/** Whether the record is a passing refusal that does not bind a command with this expiry. GetOutcome makes such a refusal final. */
export const hasPassed = ({ untilMs, notAfterMs, outcome }: RequestRecord, laterMs: number): boolean =>
  untilMs === notAfterMs &&
  laterMs > notAfterMs &&
  outcome.kind === 'answer' &&
  isPassing(pb.Answer.decode(outcome.bytes));
