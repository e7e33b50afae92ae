/** One published run on one replica, with shorthands for the tests of amendments and ticket checks. */
import { expect } from 'vitest';
import { pb } from '../../../proto/index.js';
import { AISLES_ENTRY_FORMAT, ENTRY_FORMAT_MAX } from '../../../proto/versions.js';
import { searchQuestion } from '../reads/line-reads.js';
import { getOrder, runQuestion } from '../reads/reads.js';
import { amend, MINUTE, type PurchaseOptions, publish, purchase, RUN, report, T0 } from './commands.js';
import { preview } from './preview.js';
import { Replica } from './replica.js';
import { reasonOf } from './sale.js';

export const FARE = 100;

export class Train {
  replica = new Replica();
  nowMs = T0;

  constructor(plan: pb.Publish.$Properties = {}, format = ENTRY_FORMAT_MAX) {
    this.replica.format = format;
    this.replica.notes = true;
    expect(this.send(publish(plan, { requestId: 'publish' }))).toBe('done');
  }

  send(...commands: pb.Command.$Properties[]): string {
    const { rangeVersion } = this.replica.range;
    const notAfterMs = this.nowMs + 10 * MINUTE;
    const sent = commands.map((command) => ({ command: { ...command, notAfterMs }, rangeVersion }));
    const answers = this.replica.send(this.nowMs, ...sent);
    return [...new Set(answers.map(reasonOf))].join();
  }

  /** The commands that hold and pay for an order. */
  static sale(requestId: string, options: PurchaseOptions = {}): pb.Command.$Properties[] {
    const passengers = options.passengers ?? [requestId];
    const fares = passengers.map(() => FARE);
    return [
      purchase({ ...options, passengers, fares, holdMs: MINUTE }, { requestId }),
      report(requestId, { paid: { payment: 'p1', amount: FARE * fares.length, currency: 'CNY' } }),
    ];
  }

  sell(requestId: string, options: PurchaseOptions = {}): void {
    expect(this.send(...Train.sale(requestId, options))).toBe('done');
  }

  /** Applies the entry that the leader proposes at the next deadline. */
  tick(): void {
    this.nowMs = this.replica.machine.nextDeadlineMs() ?? this.nowMs;
    this.replica.apply(this.replica.machine.expireEntry(this.nowMs));
  }

  /** Amends the run, by default with effect from now, and adjusts all its orders. Checks that the preview predicted these effects. */
  amend(change: pb.Amend.$Properties): void {
    const { planVersion: baseVersion, suspension } = this.run;
    const sinceMs = change.cancel && suspension ? 0 : this.nowMs;
    const command = amend({ baseVersion, sinceMs, ...change });
    const { effects } = this.preview(command.amend ?? {});
    expect(this.send(command)).toBe('done');
    while (this.run.adjusting) this.tick();
    // A preview follows the rules of the formats that are still written.
    if (this.replica.format >= AISLES_ENTRY_FORMAT)
      expect(this.replica.run().effects?.describe()).toEqual(effects);
  }

  preview(command: pb.Amend.$Properties, between?: () => void): pb.PreviewAmendResponse.$Properties {
    return preview(this.replica, command, this.nowMs, between);
  }

  get run(): pb.GetRunResponse {
    return pb.GetRunResponse.decode(this.replica.ask(runQuestion({ run: RUN })));
  }

  offers(fromStation: string, toStation: string): pb.TrainOffer.$Properties[] {
    const question = searchQuestion(
      new pb.QueryLineRequest({ line: RUN.line, date: RUN.date, fromStation, toStation }),
    );
    return pb.QueryLineResponse.decode(this.replica.ask(question)).offers;
  }

  order(orderId: string): pb.Order.$Properties {
    this.replica.run();
    return getOrder(this.replica.machine, 'ann', { order: { run: RUN, orderId } }).order ?? {};
  }

  /** An order's state, seats, refunds and the changes that amendments caused. */
  summary(orderId: string): string {
    const { state, tickets, money, changes } = this.order(orderId);
    return [
      state,
      ...(tickets ?? []).map(({ coach, seat }) => `${coach}-${seat}`),
      ...(money?.debts ?? []).map(({ amount }) => `refund ${amount}`),
      ...(changes ?? []).filter(({ reason }) => reason).map(({ kind, reason }) => `${kind}: ${reason}`),
    ].join(', ');
  }

  get rows(): string[] {
    this.replica.checkpoint();
    return this.replica.store.dump();
  }
}
