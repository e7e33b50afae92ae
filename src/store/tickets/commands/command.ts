/**
 * Validates the fields of a command. The leader does so before proposing it, and each replica again when applying it. Both use
 * the same function, so a command that the leader accepts is never invalid at apply time.
 */

import { RailkvError } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import { plainKey, runKey } from '../../../proto/keys.js';
import { memoiseLastRun } from '../../../proto/last-run.js';
import { lifeCycleBodyOf } from '../../../proto/life-cycle-commands.js';
import { reportOf } from '../../../proto/order-reports.js';
import { hasChoice } from '../../../proto/passenger-choices.js';
import { whyUndecodable } from '../../../proto/why-undecodable.js';
import type { BucketId } from '../../state/bucket.js';
import {
  HOLD_MS_MAX,
  NOT_AFTER_AHEAD_MS_MAX,
  PASSENGERS_MAX,
  PLAIN_VALUE_BYTES_MAX,
  STOPS_MAX,
} from '../limits.js';
import type { CommandHash } from '../requests/command-hash.js';
import { setBlockProblem } from './block-commands.js';
import { checkedProblem } from './check-rules.js';
import { countProblem, isName, nameProblem, type Problem, runProblem } from './field-rules.js';
import { priceProblem, reportProblem, undecodableTermsProblem } from './ledger-rules.js';
import { amendProblem, runningProblem, saleProblem, suspendProblem } from './life-cycle-rules.js';
import { planProblem } from './plan-rules.js';
import { choicesProblem } from './purchase-choices.js';
import { timeProblem } from './time-rules.js';

const REQUEST_ID = /^[\x21-\x7e]{1,64}$/;
const KEY = /^\P{Cs}+$/u;
const KEY_BYTES_MAX = 256;
type Maybe<T> = T | null | undefined;

function requestIdProblem(field: string, text: Maybe<string>): Problem | undefined {
  if (REQUEST_ID.test(text ?? '')) return undefined;
  return { field, message: 'must be 1 to 64 printable ASCII characters without spaces' };
}

function orderProblem(order: Maybe<pb.OrderRef.$Properties>): Problem | undefined {
  if (!order) return { field: 'order', message: 'is missing' };
  return runProblem('order.run', order.run) ?? requestIdProblem('order.order_id', order.orderId);
}

export function keyProblem(key: Maybe<string>): Problem | undefined {
  if (!key || !KEY.test(key))
    return { field: 'key', message: 'must be valid text of at least one character' };
  if (key.length > KEY_BYTES_MAX || Buffer.byteLength(key) > KEY_BYTES_MAX)
    return { field: 'key', message: `must be at most ${KEY_BYTES_MAX} bytes of UTF-8` };
  return undefined;
}

function valueProblem(field: string, value: Maybe<Uint8Array>): Problem | undefined {
  if ((value?.length ?? 0) <= PLAIN_VALUE_BYTES_MAX) return undefined;
  return { field, message: `must be at most ${PLAIN_VALUE_BYTES_MAX} bytes` };
}

function repeats(values: readonly string[]): boolean {
  return new Set(values).size !== values.length;
}

function passengersProblem(passengers: readonly pb.Passenger.$Properties[]): Problem | undefined {
  if (passengers.length < 1 || passengers.length > PASSENGERS_MAX)
    return { field: 'passengers', message: `must be 1 to ${PASSENGERS_MAX}` };
  for (const [at, { passengerId, preference }] of passengers.entries()) {
    if (!isName(passengerId)) return nameProblem(`passengers[${at}].passenger_id`, passengerId);
    if (preference && preference !== 'window' && preference !== 'aisle')
      return { field: `passengers[${at}].preference`, message: 'must be empty, window or aisle' };
  }
  if (passengers.length > 1 && repeats(passengers.map((passenger) => passenger.passengerId ?? '')))
    return { field: 'passengers', message: 'must not name a passenger twice' };
  return passengers.some(hasChoice) ? choicesProblem(passengers) : undefined;
}

export function journeyProblem(purchase: pb.Purchase.$Properties): Problem | undefined {
  return (
    runProblem('run', purchase.run) ??
    countProblem('from_stop', purchase.fromStop, 0, STOPS_MAX - 1) ??
    countProblem('to_stop', purchase.toStop, 0, STOPS_MAX - 1) ??
    nameProblem('from_station', purchase.fromStation) ??
    nameProblem('to_station', purchase.toStation) ??
    nameProblem('class', purchase.class)
  );
}

const purchaseProblem = (purchase: pb.Purchase.$Properties): Problem | undefined =>
  journeyProblem(purchase) ?? termsProblem(purchase) ?? passengersProblem(purchase.passengers ?? []);

const termsProblem = (purchase: pb.Purchase.$Properties): Problem | undefined =>
  countProblem('hold_ms', purchase.holdMs, 0, HOLD_MS_MAX) ?? priceProblem(purchase);

/** The remaining checks for a purchase whose journey and names are known to be valid. */
export function partyProblem(purchase: pb.Purchase.$Properties): Problem | undefined {
  const { passengers, holdMs, currency } = purchase;
  if (holdMs || currency) {
    const problem = termsProblem(purchase);
    if (problem !== undefined) return problem;
  }
  return (passengers?.length ?? 0) > 1 ? passengersProblem(passengers ?? []) : undefined;
}

function refundProblem(refund: pb.Refund.$Properties): Problem | undefined {
  const passengers = refund.passengerIds ?? [];
  if (passengers.length > PASSENGERS_MAX || repeats(passengers))
    return { field: 'passenger_ids', message: `must be at most ${PASSENGERS_MAX}, each once` };
  for (const [at, passenger] of passengers.entries()) {
    const problem = nameProblem(`passenger_ids[${at}]`, passenger);
    if (problem !== undefined) return problem;
  }
  return orderProblem(refund.order);
}

function outcomeProblem(asked: pb.GetOutcome.$Properties): Problem | undefined {
  const problem =
    requestIdProblem('asked_request_id', asked.askedRequestId) ??
    countProblem('asked_not_after_ms', asked.askedNotAfterMs, 0, Number.MAX_SAFE_INTEGER);
  if (problem !== undefined) return problem;
  if (asked.run && asked.key) return { field: 'key', message: 'must be empty when a run is named' };
  return asked.run ? runProblem('run', asked.run) : keyProblem(asked.key);
}

/** Returns the first problem in field order, or undefined. It checks only sizes and formats, and nothing that depends on state. */
export function commandProblem(command: pb.Command.$Properties): Problem | undefined {
  const report = command.purchase ? undefined : reportOf(command);
  const problem =
    (report === undefined ? requestIdProblem('request_id', command.requestId) : reportProblem(command)) ??
    countProblem('not_after_ms', command.notAfterMs, 1, Number.MAX_SAFE_INTEGER);
  if (problem !== undefined) return problem;
  if (command.purchase) return purchaseProblem(command.purchase);
  if (report !== undefined) return orderProblem(report.order);
  if (command.confirm) return orderProblem(command.confirm.order);
  if (command.cancel) return orderProblem(command.cancel.order);
  if (command.refund) return refundProblem(command.refund);
  if (command.getOutcome) return outcomeProblem(command.getOutcome);
  if (command.publish) {
    const { run, sale, stops } = command.publish;
    return runProblem('run', run) ?? planProblem(command.publish) ?? saleProblem(sale, stops?.length);
  }
  if (command.setSale) return runProblem('run', command.setSale.run) ?? saleProblem(command.setSale.sale);
  if (command.amend) return amendProblem(command.amend);
  if (command.checked) return checkedProblem(command.checked);
  if (command.setRunning) return runningProblem(command.setRunning);
  if (command.suspend) return suspendProblem(command.suspend);
  if (command.seal ?? command.retire) return runProblem('run', commandRun(command));
  if (command.setBlock) return setBlockProblem(command.setBlock);
  if (command.kvPut) return keyProblem(command.kvPut.key) ?? valueProblem('value', command.kvPut.value);
  if (command.kvDelete) return keyProblem(command.kvDelete.key);
  if (command.kvCompareAndSet) {
    const { key, value, expected, expectAbsent } = command.kvCompareAndSet;
    if (expectAbsent && (expected?.length ?? 0) > 0)
      return { field: 'expected', message: 'must be empty when the key is expected to be absent' };
    return keyProblem(key) ?? valueProblem('value', value) ?? valueProblem('expected', expected);
  }
  if (command.kvDecrement) {
    const { key, by, floor } = command.kvDecrement;
    const max = Number.MAX_SAFE_INTEGER;
    return keyProblem(key) ?? countProblem('by', by, 0, max) ?? countProblem('floor', floor, -max, max);
  }
  return { field: 'body', message: 'holds no command that this node knows' };
}

const invalid = ({ field, message }: Problem): RailkvError =>
  new RailkvError('INVALID_REQUEST', `${field} ${message}`, { metadata: { field } });

/** Decodes and validates a command from a client. @throws RailkvError INVALID_REQUEST, with the field in its metadata */
export function decodeCommand(bytes: Uint8Array): pb.Command.$Properties {
  let command: pb.Command.$Properties;
  try {
    command = pb.Command.decode(bytes);
  } catch (cause) {
    throw new RailkvError('INVALID_REQUEST', whyUndecodable(cause, 'command is not a railkv.v1.Command'), {
      metadata: { field: 'command' },
      cause,
    });
  }
  validateCommand(command);
  return command;
}

/** @throws RailkvError INVALID_REQUEST, the field in its metadata */
export function validateCommand(command: pb.Command.$Properties): void {
  const problem =
    commandProblem(command) ??
    byteOrderMarkProblem(commandRun(command)) ??
    timeProblem(command) ??
    undecodableTermsProblem(command.purchase?.refundTerms);
  if (problem !== undefined) throw invalid(problem);
}

/**
 * Rejects a line or train name that begins with a byte order mark. Decoding a key drops that mark, so the state machine would
 * confuse the name with another one and halt. Only the leader checks this, before proposing, because a new check at apply time
 * would make old and new replicas treat the same entry differently.
 */
function byteOrderMarkProblem(run: pb.RunKey.$Properties | undefined): Problem | undefined {
  const message = 'must not begin with a byte order mark (U+FEFF): remove that character';
  if (run?.line?.startsWith('\ufeff')) return { field: 'run.line', message };
  return run?.train?.startsWith('\ufeff') ? { field: 'run.train', message } : undefined;
}

/**
 * Rejects a GetOutcome whose `asked_not_after_ms` is too far ahead, because it would keep a record for arbitrarily long. Only the
 * leader checks this, before proposing, because the result depends on the time.
 * @param nowMs must not be earlier than the group's effective time
 * @throws RailkvError INVALID_REQUEST, with the field in its metadata
 */
export function checkAskedNotAfter({ getOutcome }: pb.Command.$Properties, nowMs: number): void {
  if ((getOutcome?.askedNotAfterMs ?? 0) <= nowMs + NOT_AFTER_AHEAD_MS_MAX) return;
  throw invalid({
    field: 'asked_not_after_ms',
    message: 'may be at most 15 minutes ahead, because no command can have a later not_after_ms',
  });
}

/** @throws RailkvError INVALID_REQUEST if `problem` is defined */
export function refuseProblem(problem: Problem | undefined): void {
  if (problem !== undefined) throw invalid(problem);
}

/** The run that a command addresses, or undefined for a command on a plain key. */
export function commandRun(command: pb.Command.$Properties): pb.RunKey.$Properties | undefined {
  if (command.purchase) return command.purchase.run ?? undefined;
  const { order } = command.confirm ?? command.cancel ?? command.refund ?? reportOf(command) ?? {};
  const about = order ?? command.getOutcome ?? command.publish ?? command.setSale ?? lifeCycleBodyOf(command);
  return about?.run ?? undefined;
}

/** The plain key a command is about, if it is about one. */
export function commandPlainKey(command: pb.Command.$Properties): string | undefined {
  return (
    command.kvPut?.key ??
    command.kvDelete?.key ??
    command.kvCompareAndSet?.key ??
    command.kvDecrement?.key ??
    command.getOutcome?.key ??
    undefined
  );
}

const sharedRunKey = memoiseLastRun(runKey);

/** The key by which a valid command is routed to its group. */
export function commandKey(command: pb.Command.$Properties): Uint8Array {
  const run = commandRun(command);
  if (run !== undefined) return sharedRunKey(run.line ?? '', run.train ?? '', run.date ?? '');
  return plainKey(commandPlainKey(command) ?? '');
}

export interface DecodedCommand {
  readonly caller: string;
  readonly rangeVersion: number;
  /** Whether this request id was sent before, with the same or another `notAfterMs`. */
  readonly maybeDone: boolean;
  readonly hash: CommandHash;
  /** Undefined if the command is invalid. */
  readonly command: pb.Command.$Properties | undefined;
  /** The bucket of the command's run. Undefined for a command on a plain key. */
  readonly bucket: BucketId | undefined;
}
