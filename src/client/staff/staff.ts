/** Implements `StaffApi`. */

import { RailkvError } from '../../proto/errors.js';
import { runKey } from '../../proto/keys.js';
import { TICKETS } from '../../proto/services.js';
import type { SignedTicket } from '../../rules/orders/barcode.js';
import type { ClusterApi, TicketsApi } from '../api.js';
import type { CommandOptions } from '../call-options.js';
import type { ClientContext } from '../context.js';
import type { Commands } from '../delivery/commands.js';
import type { Reads } from '../delivery/reads.js';
import { runSubject } from '../delivery/unknown-outcome.js';
import type { ChangeBatch, LineFeedOptions } from '../feed/feed-types.js';
import type { Feeds } from '../feed/feeds.js';
import { requireOrderAddress } from '../tickets/order-commands.js';
import type { RunKey } from '../types/ticket-types.js';
import { checkResultFrom, listedFrom } from './check-results.js';
import { ManyRuns } from './many-runs.js';
import type { CashPeriod, CashReport, ManyRunsOptions, ReportPeriod, SalesReport } from './report-types.js';
import type { ChangedOrder, CheckResult, CheckUndoing, ListedOrder, StaffApi } from './staff-api.js';

export class Staff implements StaffApi {
  readonly #runs: ManyRuns;

  constructor(
    private readonly context: ClientContext,
    private readonly reads: Reads,
    private readonly commands: Commands,
    tickets: TicketsApi,
    cluster: ClusterApi,
    private readonly feeds: Feeds,
  ) {
    this.#runs = new ManyRuns(tickets, this, cluster);
  }

  findTickets(
    request: { readonly passenger: string; readonly date: string } & ManyRunsOptions,
  ): Promise<readonly ListedOrder[]> {
    return this.#runs.find(request.passenger || '', request.date || '', request);
  }

  report(request: ReportPeriod & ManyRunsOptions): Promise<SalesReport> {
    return this.#runs.report(request);
  }

  cashReport(request: CashPeriod & ManyRunsOptions): Promise<CashReport> {
    return this.#runs.cashReport(request);
  }

  changes(options: LineFeedOptions = {}): AsyncIterable<ChangeBatch<ChangedOrder>> {
    return this.feeds.ofLines('orders', options, ({ orders }) =>
      orders.map(({ buyer, order, revision }) => ({
        order: listedFrom(buyer ?? '', order),
        revision: revision ?? 0,
      })),
    );
  }

  async check(
    signed: SignedTicket,
    options: CommandOptions & { readonly atMs?: number } = {},
  ): Promise<CheckResult> {
    const {
      run: { line, train, date },
      buyer,
      orderId,
      createdMs,
      ticket,
    } = signed;
    const checked = {
      run: { line, train, date },
      buyer,
      orderId,
      createdMs,
      ticket,
      atMs: options.atMs ?? 0,
    };
    return await this.commands.execute(runSubject(signed.run), { checked }, options, {
      result: (answer) => checkResultFrom(answer, signed),
      expected: ['ORDER_NOT_FOUND'],
    });
  }

  async undoCheck(
    reference: string,
    { buyer, passenger, reason, ...options }: CheckUndoing & CommandOptions,
  ): Promise<ListedOrder> {
    const { run, orderId } = requireOrderAddress(reference);
    const undoCheck = { run, orderId, buyer, passengerId: passenger, reason };
    return await this.commands.execute(runSubject(run), { undoCheck }, options, {
      result: ({ order, present }) => listedFrom(buyer, present ?? order),
    });
  }

  async *orders(
    { line, train, date }: RunKey,
    options: Parameters<StaffApi['orders']>[1] = {},
  ): AsyncGenerator<ListedOrder, void, undefined> {
    // On the wire an empty id means all passengers.
    if (options.passenger === '')
      throw new RailkvError('INVALID_REQUEST', 'the passenger id is empty: omit it to list all orders');
    const { passenger: passengerId = '', orderId, onlyLinked } = options;
    let after: Uint8Array = new Uint8Array();
    do {
      const request = {
        run: { line, train, date },
        passengerId,
        after,
        ...(orderId && { orderId }),
        ...(onlyLinked && { onlyLinked }),
      };
      const { response } = await this.reads.at(
        runKey(line, train, date),
        options.read ?? 'linearizable',
        this.context.readDeadline(options),
        TICKETS.listOrders,
        (read) => ({ ...read, ...request }),
      );
      for (const { buyer, order } of response.orders) yield listedFrom(buyer, order);
      after = response.next;
    } while (after.length > 0);
  }
}
