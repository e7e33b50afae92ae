/** The request ids of the reference model: a command runs at most once, and its retries and GetOutcome get its first answer. */
import { pb } from '../../../proto/index.js';
import { agree, reasonOf, signature } from './model-answers.js';
import { type ModelOrder, maySweep } from './model-order.js';

interface ModelRequest {
  readonly text: string;
  readonly notAfter: number;
  readonly answer: string;
  readonly order: ModelOrder | undefined;
}

const AHEAD = 15 * 60_000;

/** Encodes the command, because a retry may arrive in another entry format, whose decoder fills other defaults. */
const textOf = (command: pb.Command.$Properties): string =>
  Buffer.from(pb.Command.encode({ ...command, notAfterMs: 0 }).finish()).toString('latin1');

export class ModelRequests {
  readonly #requests = new Map<string, ModelRequest>();

  constructor(private readonly clock: { readonly now: number }) {}

  /** Checks the answer to a retry, and to a command that comes too early or too late. @returns whether the command has to run */
  admits(
    caller: string,
    command: pb.Command.$Properties,
    answer: pb.Answer.$Properties,
    expectOnly: (reason: string) => void,
  ): boolean {
    const key = `${caller} ${command.requestId}`;
    const text = textOf(command);
    const notAfter = command.notAfterMs ?? 0;
    let known = this.#requests.get(key);
    if (reasonOf(answer) === 'NOT_AFTER_TOO_FAR') {
      const same = known === undefined || known.text === '' || known.text === text;
      agree(notAfter > this.clock.now + AHEAD, `${key}: its notAfter is not too far ahead`);
      agree(same || (known !== undefined && this.#maySweep(known)), `${key}: used for something else`);
      return false;
    }
    const forgotten = !answer.repeated && reasonOf(answer) !== 'REQUEST_ID_REUSED';
    if (known !== undefined && forgotten && this.#maySweep(known)) known = undefined;
    if (known !== undefined) {
      if (known.text !== '' && known.text !== text) {
        expectOnly('REQUEST_ID_REUSED');
        return false;
      }
      agree(notAfter <= this.clock.now + AHEAD, `${key}: a notAfter too far ahead is refused`);
      this.#requests.set(key, { ...known, notAfter: Math.max(known.notAfter, notAfter) });
      agree(answer.repeated === true, `${key}: a repeated request is told so`);
      agree(known.answer === '' || known.answer === signature(answer), `${key}: the same answer again`);
      if (known.answer === '') expectOnly('ABANDONED');
      return false;
    }
    agree(!answer.repeated, `${key}: a first request is not a repeated one`);
    const early = this.#refuseEarly(notAfter);
    if (early !== undefined) expectOnly(early);
    return early === undefined;
  }

  /** @param order the order that the command placed, if any */
  record(
    caller: string,
    command: pb.Command.$Properties,
    answer: pb.Answer.$Properties,
    order?: ModelOrder,
  ): void {
    const request = {
      text: textOf(command),
      notAfter: command.notAfterMs ?? 0,
      answer: signature(answer),
      order,
    };
    this.#requests.set(`${caller} ${command.requestId}`, request);
  }

  #refuseEarly(notAfter: number): string | undefined {
    if (this.clock.now > notAfter) return 'REQUEST_EXPIRED';
    return notAfter > this.clock.now + AHEAD ? 'NOT_AFTER_TOO_FAR' : undefined;
  }

  /**
   * Whether the machine may have deleted the record of a request. It may do so once the request has expired. If the request
   * placed an order, it must instead keep the record until a day after the order ended.
   */
  #maySweep({ notAfter, order }: ModelRequest): boolean {
    return order === undefined ? this.clock.now > notAfter : maySweep(order, this.clock.now);
  }

  followOutcome(
    caller: string,
    command: pb.Command.$Properties,
    answer: pb.Answer.$Properties,
    expectOnly: (reason: string) => void,
  ): void {
    const asked = `${caller} ${command.getOutcome?.askedRequestId}`;
    const notAfter = command.notAfterMs ?? 0;
    const early = this.#refuseEarly(notAfter);
    expectOnly(early ?? 'done');
    if (early !== undefined) return;
    const found = answer.asked ?? {};
    const known = this.#requests.get(asked);
    const askedNotAfter = command.getOutcome?.askedNotAfterMs ?? 0;
    if (askedNotAfter > 0 && askedNotAfter < this.clock.now && reasonOf(found) === 'REQUEST_EXPIRED') {
      agree(
        known === undefined || this.#maySweep(known),
        `${asked}: what may come no more is expired once it is swept`,
      );
      return;
    }
    const isLeftOpen = command.getOutcome?.leavesOpen === true && reasonOf(found) === 'REQUEST_EXPIRED';
    if (isLeftOpen && (known === undefined || this.#maySweep(known))) return;
    if (known === undefined) {
      agree(reasonOf(found) === 'ABANDONED', `${asked}: an id that never ran is abandoned`);
      this.#requests.set(asked, {
        text: '',
        notAfter: Math.max(notAfter, this.clock.now + AHEAD),
        answer: '',
        order: undefined,
      });
    } else if (known.answer === '') {
      agree(reasonOf(found) === 'ABANDONED', `${asked}: stays abandoned`);
    } else if (signature(found) !== known.answer) {
      const swept = this.#maySweep(known) && reasonOf(found) === 'ABANDONED';
      agree(swept, `${asked}: the outcome is the answer it had`);
      this.#requests.set(asked, {
        text: '',
        notAfter: Math.max(notAfter, this.clock.now + AHEAD),
        answer: '',
        order: undefined,
      });
    }
  }
}
