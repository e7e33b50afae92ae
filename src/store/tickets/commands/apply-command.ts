/**
 * Applies one command of an entry: checks its key range, request id and expiry time, executes it, and records the answer.
 *
 * A command runs at most once, because its answer is stored under its request id and a retry gets the stored answer. Records
 * cannot be kept for ever, so each command has an expiry time (`notAfterMs`). After that time the command is rejected, which
 * makes it safe to delete ("sweep") its record.
 */

import { fail } from '../../../env/invariant.js';
import type { pb } from '../../../proto/index.js';
import { plainRequestRow, plainRouteKey, requestRow } from '../buckets.js';
import type { KeyStore } from '../keys/key-store.js';
import { NOT_AFTER_AHEAD_MS_MAX } from '../limits.js';
import { type Result, refuse, refuseForgotten, refuseUnrecorded } from '../refusals.js';
import { keepUntil, type RequestRecord } from '../requests/request-record.js';
import { applyRetirement, scheduleSweep } from '../runs/retirement.js';
import type { Run } from '../runs/run.js';
import type { Applying, ApplyingCommand } from './applying.js';
import { setBlock } from './block-commands.js';
import { commandPlainKey, type DecodedCommand } from './command.js';
import { report } from './ledger-commands.js';
import { amend, publish, setSale } from './operator-commands.js';
import { endHold, refund } from './order-commands.js';
import { getOutcome, recordAnswer, recordedAnswer } from './outcomes.js';
import { kvCompareAndSet, kvDecrement, kvDelete, kvPut } from './plain-commands.js';
import { purchase } from './purchase.js';
import { setRunning } from './set-running.js';
import { suspend } from './suspend.js';
import { checked } from './ticket-checks.js';

/**
 * Where a command's request id is recorded: in its run, or in the store of its plain key. `row` returns the row key for a request
 * id.
 */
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
  if (home.kind === 'run') {
    const result = applyRetirement(at.state, home.run, command);
    if (result !== undefined) return { requestId, position, ...result };
    if (home.run.plan === undefined && at.state.usesLifeCycle) scheduleSweep(at.state, home.run);
    at.state.runs.touch(home.run);
  }
  at.state.forget(table.sweep(at.nowMs, rowKey));

  if (requestId === '') {
    if (home.kind !== 'run') fail('a payment or notification command has no run');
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
    at.state.forget(notAfterMs); // keep rejecting this request even if the group's time is set back
    return { requestId, position, ...refuse('REQUEST_EXPIRED') };
  }
  if (tooFar) return { requestId, position, ...refuseUnrecorded('NOT_AFTER_TOO_FAR') };
  if (mayBeForgotten(at, decoded, command))
    return { requestId, position, ...refuseForgotten(at.state.forgottenMs) };

  const { caller } = decoded;
  const {
    state,
    nowMs,
    group,
    index,
    events,
    keepsOutcomes,
    sharesRows,
    refusesDepartedHolds,
    needsAnswers,
    countOrder,
  } = at;
  // Copied field by field, because an object spread here took a quarter of the time of applying a purchase.
  const applying: ApplyingCommand = {
    state,
    nowMs,
    group,
    index,
    events,
    keepsOutcomes,
    sharesRows,
    refusesDepartedHolds,
    needsAnswers,
    countOrder,
    caller,
    requestId,
    notAfterMs,
    hash,
    rowKey,
  };
  const answer = { requestId, position, ...execute(applying, home, command) };
  const isOrder = command.purchase && !answer.refusal; // the order itself is the record
  if (!command.getOutcome && !isOrder) recordAnswer(applying, table, answer);
  return answer;
}

/** Returns undefined if this group does not own the key, or if the command was routed with an outdated range version. */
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

/**
 * Whether the command may already have run and had its record deleted, which is possible only after the group's time was set back
 * (see `TicketState.forgottenMs`).
 *
 * Normally that is the case if the command's `notAfterMs` is not later than `forgottenMs`. If the request was sent before
 * (`maybeDone`), the earlier attempt may have had another `notAfterMs`, so the command is rejected until the group's time has
 * passed `forgottenMs`. This stricter rule is not needed for idempotent commands: publishing or amending a run, ending a hold and
 * refunding a ticket.
 */
function mayBeForgotten(
  { state, nowMs }: Applying,
  { maybeDone }: DecodedCommand,
  command: pb.Command.$Properties,
): boolean {
  if (command.getOutcome || command.publish) return false;
  const happensOnce = !!(command.confirm ?? command.cancel ?? command.refund ?? command.amend);
  return (maybeDone && !happensOnce ? nowMs : (command.notAfterMs ?? 0)) <= state.forgottenMs;
}

/**
 * Whether a retry is the same command as the recorded one. If GetOutcome recorded the request id as abandoned, the record has a
 * zero hash and matches every command.
 */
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
  if (command.amend) return amend(at, run, command.amend);
  if (command.checked) return checked(at, run, command.checked);
  if (command.setRunning) return setRunning(at, run, command.setRunning);
  if (command.suspend) return suspend(at, run, command.suspend);
  if (command.setBlock) return setBlock(at, run, command.setBlock);
  if (!command.setSale) fail('unknown kind of command on a run');
  return setSale(at, run, command.setSale);
}

function executeOnPlain(at: ApplyingCommand, keys: KeyStore, command: pb.Command.$Properties): Result {
  if (command.kvPut) return kvPut(at, keys, command.kvPut);
  if (command.kvDelete) return kvDelete(at, keys, command.kvDelete);
  if (command.kvCompareAndSet) return kvCompareAndSet(at, keys, command.kvCompareAndSet);
  if (!command.kvDecrement) fail('unknown kind of command on a plain key');
  return kvDecrement(at, keys, command.kvDecrement);
}
