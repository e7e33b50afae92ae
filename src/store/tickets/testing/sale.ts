/** A test fixture with one priced order of the buyer `ann`, in a group that records order changes. */
import { expect } from 'vitest';
import type { pb } from '../../../proto/index.js';
import { ENTRY_FORMAT_MAX } from '../../../proto/versions.js';
import { getOrder, missingOrder } from '../reads/reads.js';
import { MINUTE, publish, purchase, RUN, report, T0 } from './commands.js';
import { encodeEntry, Replica } from './replica.js';

export const FARE = 55_300;
export const PAY_BY = T0 + 30 * MINUTE;

export const reasonOf = (answer: pb.Answer.$Properties | undefined): string =>
  answer?.refusal?.reason ?? 'done';

export const opened = { openPayment: { payment: 'p1' } };
export const closed = { unpaid: { payment: 'p1' } };

export class Sale {
  readonly replica = new Replica();

  constructor(fares: readonly number[] = [FARE], format = ENTRY_FORMAT_MAX) {
    this.replica.format = format;
    this.send(T0, publish({}, { requestId: 'publish' }));
    const passengers = fares.map((_, at) => `p${at}`);
    const hold = purchase({ fares, passengers, holdMs: PAY_BY - T0 }, { requestId: 'o' });
    expect(reasonOf(this.send(T0, hold))).toBe('done');
  }

  /** @param latestMs the latest time that any correct clock can show */
  send(timeMs: number, command: pb.Command.$Properties, latestMs = 0): pb.Answer.$Properties {
    return this.replica.apply(
      encodeEntry(timeMs, [{ command }], { notes: true, latestMs, format: this.replica.format }),
    )[0]!;
  }

  /** @returns the reason of the refusal, or the order's state afterwards */
  say(timeMs: number, ...said: Parameters<typeof report>[1][]): string {
    for (const body of said) {
      const answer = this.send(timeMs, report('o', body));
      if (answer.refusal) return reasonOf(answer);
      expect(answer.order).toEqual(this.order);
    }
    return this.stands;
  }

  pay(timeMs: number, payment = 'p1', amount = FARE, currency = 'CNY'): string {
    return this.say(timeMs, { paid: { payment, amount, currency } });
  }

  get order(): pb.Order.$Properties | null | undefined {
    const request = { order: { run: RUN, orderId: 'o' } };
    this.replica.load(() => missingOrder(this.replica.machine, request));
    return getOrder(this.replica.machine, 'ann', request).order;
  }

  /** The state of the order's tickets, payment and refunds. */
  get stands(): string {
    const { state, money } = this.order ?? {};
    const debts = (money?.debts ?? []).map((debt) => `, ${debt.amount} ${debt.currency} ${debt.state}`);
    return `${state} ${money?.state}${debts.join('')}`;
  }

  get changes(): (string | null | undefined)[] {
    return (this.order?.changes ?? []).map(({ kind }) => kind);
  }
}
