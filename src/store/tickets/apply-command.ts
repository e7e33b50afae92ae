/** One command of an entry: checked against the range, its request id and its time, then done, then recorded. */

import { fail } from '../../env/invariant.js';
import type { pb } from '../../proto/index.js';
import type { Applying, ApplyingCommand } from './applying.js';
import { plainRequestRow, plainRouteKey, requestRow } from './buckets.js';
import { commandPlainKey } from './command.js';
import type { DecodedCommand } from './command-entry.js';
import type { KeyStore } from './keys/key-store.js';
import { kvCompareAndSet, kvDecrement, kvDelete, kvPut } from './keys/plain-commands.js';
import { report } from './ledger-commands.js';
import { NOT_AFTER_AHEAD_MS_MAX } from './limits.js';
import { publish, setSale } from './operator-commands.js';
import { endHold, refund } from './order-commands.js';
import { getOutcome, recordAnswer, recordedAnswer } from './outcomes.js';
import { purchase } from './purchase.js';
import { type Result, refuse, refuseForgotten, refuseUnrecorded } from './refusals.js';
import { keepUntil, type RequestRecord } from './request-record.js';
import type { Run } from './run.js';

/** Where a command's request id is recorded, and its row key there for any id. */
type Home =
  | { readonly kind: 'run'; readonly run: Run; readonly row: (id: string) => string }
  | { readonly kind: 'plain'; readonly keys: KeyStore; readonly row: (id: string) => string };

export function applyCommand(at: Applying, decoded: DecodedCommand): pb.Answer.$Properties {
  const { command } = decoded;
  const position = { group: at.group, index: at.index };
  if (command === undefined) return { position, ...refuseUnrecorded('INVALID_REQUEST') };
  const requestId = command.requestId ?? '';
  const home = findHome(at, decoded, command);
  if (home === undefined) return { requestId, position, ...refuseUnrecorded('EPOCH_STALE') };
  const table = home.kind === 'run' ? home.run.requests : home.keys;
  const rowKey = home.row(requestId);
  if (home.kind === 'run') at.state.runs.touch(home.run);
  at.state.forget(table.sweep(at.nowMs, rowKey));

  if (requestId === '') {
    if (home.kind !== 'run') fail('something is said of an order that has no run');
    return { position, ...report(at, decoded.caller, home.run, command) };
  }

  const { hash } = decoded;
  const notAfterMs = command.notAfterMs ?? 0;
  const tooFar = notAfterMs > at.nowMs + NOT_AFTER_AHEAD_MS_MAX;
  const known = command.getOutcome ? undefined : table.get(rowKey);
  if (known !== undefined) {
    if (!isSame(known, hash)) return { requestId, position, ...refuse('REQUEST_ID_REUSED') };
    if (tooFar) return { requestId, position, ...refuseUnrecorded('NOT_AFTER_TOO_FAR') };
    keepUntil(table, known, notAfterMs, at.state.countsForgotten);
    return { ...recordedAnswer(known, home.kind === 'run' ? home.run : undefined), repeated: true };
  }
  if (at.nowMs > notAfterMs) {
    at.state.forget(notAfterMs); // what is told stays so, also where the time is set back
    return { requestId, position, ...refuse('REQUEST_EXPIRED') };
  }
  if (tooFar) return { requestId, position, ...refuseUnrecorded('NOT_AFTER_TOO_FAR') };
  if (mayBeForgotten(at, decoded, command))
    return { requestId, position, ...refuseForgotten(at.state.forgottenMs) };

  const { caller } = decoded;
  const { state, nowMs, group, index, events, keepsOutcomes, sharesRows, tells } = at;
  // Field by field: a spread here was a quarter of what applying a purchase cost.
  const applying: ApplyingCommand = {
    state,
    nowMs,
    group,
    index,
    events,
    keepsOutcomes,
    sharesRows,
    tells,
    caller,
    requestId,
    notAfterMs,
    hash,
    rowKey,
  };
  const answer = { requestId, position, ...execute(applying, home, command) };
  const isOrder = command.purchase && !answer.refusal; // its record is the order
  if (!command.getOutcome && !isOrder) recordAnswer(applying, table, answer);
  return answer;
}

/** Undefined: this group does not have the key, or was asked by a route from before it changed. */
function findHome(at: Applying, decoded: DecodedCommand, command: pb.Command.$Properties): Home | undefined {
  const { state } = at;
  const { caller } = decoded;
  if (decoded.rangeVersion !== state.range.rangeVersion) return undefined;
  const { bucket } = decoded;
  if (bucket === undefined) {
    const plain = commandPlainKey(command) ?? '';
    if (!state.owns(plainRouteKey(plain))) return undefined;
    return {
      kind: 'plain',
      keys: state.keys.storeOf(plain),
      row: (id) => plainRequestRow(plain, caller, id),
    };
  }
  if (!state.owns(bucket)) return undefined;
  return { kind: 'run', run: state.runs.get(bucket), row: (id) => requestRow(caller, id) };
}

/** Whether the command may have been done, and its answer swept while the group's time was ahead: it is a copy, or was sent
 *  before with another notAfter. The latter is no matter for what happens once however often it is asked for: a run is
 *  published, a hold ends, a ticket is refunded. */
function mayBeForgotten(
  { state, nowMs }: Applying,
  { maybeDone }: DecodedCommand,
  command: pb.Command.$Properties,
): boolean {
  if (command.getOutcome || command.publish) return false;
  const happensOnce = !!(command.confirm ?? command.cancel ?? command.refund);
  return (maybeDone && !happensOnce ? nowMs : (command.notAfterMs ?? 0)) <= state.forgottenMs;
}

/** What GetOutcome wrote is the answer whatever the id comes with. */
function isSame(known: RequestRecord, hash: { low: number; high: number }): boolean {
  if (known.hash.low === 0 && known.hash.high === 0) return true;
  return known.hash.low === hash.low && known.hash.high === hash.high;
}

function execute(at: ApplyingCommand, home: Home, command: pb.Command.$Properties): Result {
  if (command.getOutcome) {
    const rowKey = home.row(command.getOutcome.askedRequestId ?? '');
    const table = home.kind === 'run' ? home.run.requests : home.keys;
    return getOutcome(at, table, home.kind === 'run' ? home.run : undefined, command.getOutcome, rowKey);
  }
  if (home.kind === 'run') return executeOnRun(at, home.run, command);
  return executeOnPlain(at, home.keys, command);
}

function executeOnRun(at: ApplyingCommand, run: Run, command: pb.Command.$Properties): Result {
  if (command.purchase) return purchase(at, run, command.purchase);
  if (command.confirm) return endHold(at, run, command.confirm.order, 'Confirm');
  if (command.cancel) return endHold(at, run, command.cancel.order, 'Cancel');
  if (command.refund) return refund(at, run, command.refund);
  if (command.publish) return publish(at, run, command.publish);
  if (!command.setSale) fail('a command on a run that nothing executes');
  return setSale(at, run, command.setSale);
}

function executeOnPlain(at: ApplyingCommand, keys: KeyStore, command: pb.Command.$Properties): Result {
  if (command.kvPut) return kvPut(at, keys, command.kvPut);
  if (command.kvDelete) return kvDelete(at, keys, command.kvDelete);
  if (command.kvCompareAndSet) return kvCompareAndSet(at, keys, command.kvCompareAndSet);
  if (!command.kvDecrement) fail('a command on a plain key that nothing executes');
  return kvDecrement(at, keys, command.kvDecrement);
}
