/** Checks D4 for the commands on a run: the same request id gets the same answer for as long as the store must keep it. */
import type { pb } from '../../../src/proto/index.js';
import type { BookedRun } from './booked-run.js';
import type { CanonCommand } from './canon.js';
import { describeTxn } from './txn-model.js';

const REPEATABLE = 15 * 60_000;
const ABANDONED = 'abandoned';

export class RequestIds {
  constructor(private readonly fail: (property: string, message: string) => void) {}

  /** Checks the answer to a request id that may have been used before. @returns whether the command ran as a new one */
  isFirst(
    run: BookedRun | undefined,
    key: string,
    { body, answer, command }: CanonCommand,
    nowMs: number,
  ): boolean {
    const known = run?.requests.get(key);
    const reason = answer.refusal?.reason ?? '';
    const notAfterMs = command?.notAfterMs ?? 0;
    if (known === undefined) {
      const heard = reason === 'REQUEST_EXPIRED' && run?.toldExpired.has(key) === true;
      if (answer.repeated === true && !heard)
        this.fail('D4Idempotency', `${key} is answered as a repetition, and was never asked before`);
      if (reason === '' && nowMs > notAfterMs)
        this.fail('D4Idempotency', `${key} is done ${nowMs - notAfterMs} ms after its notAfter`);
      return true;
    }
    // A result is kept until its `notAfterMs`, and an order much longer. After that the store may delete it.
    // RUN_CHANGING binds only the attempts of its own call.
    const hasPassed = known.answer.includes('RUN_CHANGING') && notAfterMs > known.notAfterMs;
    const mayBeForgotten = nowMs > known.notAfterMs || hasPassed;
    const same = known.body === body || known.body === ABANDONED;
    if (!same) {
      if (reason !== 'REQUEST_ID_REUSED' && !mayBeForgotten)
        this.fail(
          'D4Idempotency',
          `${key} was used for another command, and is answered ${reason || 'as done'}`,
        );
      return reason !== 'REQUEST_ID_REUSED';
    }
    if (reason === 'REQUEST_EXPIRED') return false;
    if (mayBeForgotten && answer.repeated !== true) return reason !== 'REQUEST_ID_REUSED'; // the command ran again as a new one
    if (known.body !== ABANDONED && signature(answer) !== known.answer)
      this.fail('D4Idempotency', `${key} was answered ${known.answer}, then ${signature(answer)}`);
    if (known.body === ABANDONED && reason !== 'ABANDONED')
      this.fail('D4Idempotency', `${key} was declared abandoned, and is answered ${reason || 'as done'}`);
    known.notAfterMs = Math.max(known.notAfterMs, notAfterMs);
    return false;
  }

  record(run: BookedRun, key: string, { body, answer, command }: CanonCommand): void {
    const notAfterMs = command?.notAfterMs ?? 0;
    run.requests.set(key, { body, answer: signature(answer), notAfterMs });
  }

  /** Checks the answer to a query for the outcome of a request. */
  asked(
    run: BookedRun,
    { caller, answer, command }: CanonCommand,
    asked: pb.GetOutcome.$Properties,
    nowMs: number,
  ): void {
    const key = `${caller}/${asked.askedRequestId}`;
    const known = run.requests.get(key);
    const found = answer.asked ?? {};
    const reason = found.refusal?.reason ?? '';
    if (reason === 'REQUEST_EXPIRED') {
      run.toldExpired.add(key);
      return;
    }
    if (known === undefined || (reason === 'ABANDONED' && nowMs > known.notAfterMs)) {
      if (reason !== 'ABANDONED')
        this.fail('D4Idempotency', `${key} was never done, and its outcome is ${reason || 'done'}`);
      const notAfterMs = Math.max(command?.notAfterMs ?? 0, nowMs + REPEATABLE);
      run.requests.set(key, { body: ABANDONED, answer: '', notAfterMs });
    } else if (known.body === ABANDONED ? reason !== 'ABANDONED' : signature(found) !== known.answer) {
      this.fail('D4Idempotency', `${key} was answered ${known.answer}, its outcome is ${signature(found)}`);
    }
  }
}

/** The parts of an answer that a retry must repeat exactly. A hold's deadline is left out, because setting the time back moves it. */
export function signature(answer: pb.Answer.$Properties): string {
  const { position, refusal, order, kv } = answer;
  return JSON.stringify([
    position?.group,
    position?.index,
    refusal?.reason,
    order?.state,
    order?.tickets?.map(({ passengerId, coach, seat, state }) => [passengerId, coach, seat, state]),
    kv?.found === true,
    Buffer.from(kv?.value ?? []).toString('latin1'), // on the wire, absent is empty
    kv?.revision ?? 0,
    kv?.txn && describeTxn(kv.txn),
    kv?.deleted ?? 0,
    kv?.keysLeft ?? 0,
  ]);
}
