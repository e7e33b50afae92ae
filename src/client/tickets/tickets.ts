/** Implements `TicketsApi`. Each method only translates its arguments into one command or one kind of read. */

import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { compareKeys, lineKey, prefixEnd, runKey } from '../../proto/keys.js';
import { PLACEMENT, TICKETS } from '../../proto/services.js';
import {
  defaultLinesPerGroup,
  LINES_PER_GROUP_MAX,
  UNSHARED_LINES_MAX,
} from '../../rules/cluster/placement-limits.js';
import { presentStops } from '../../rules/trains/added-stops.js';
import { HOLD_MS_MAX } from '../../rules/trains/run-limits.js';
import { checkInteger, checkObject, invalidArgument } from '../arguments.js';
import type {
  BuyerOption,
  CallOptions,
  CommandOptions,
  NoPriceOption,
  ReadCallOptions,
} from '../call-options.js';
import type { ClientContext } from '../context.js';
import type { Commands, ResultMapping } from '../delivery/commands.js';
import { readLatest } from '../delivery/default-read.js';
import type { Reads } from '../delivery/reads.js';
import { replayOf } from '../delivery/replay.js';
import { expiredError, runSubject } from '../delivery/unknown-outcome.js';
import type { ChangeBatch, LineFeedOptions, RunChange } from '../feed/feed-types.js';
import type { Feeds } from '../feed/feeds.js';
import type { Placement } from '../routing/placement.js';
import type { Amendment, Backdating, Cancellation, SuspensionRequest } from '../types/amendment-requests.js';
import type { Amended, AmendmentPreview, SaleTimes } from '../types/amendment-types.js';
import type {
  FareRecordChange,
  Line,
  LineRegistration,
  Registration,
  SampleJourney,
  Station,
  StationLines,
} from '../types/catalogue-types.js';
import type { DelayReport } from '../types/delay-types.js';
import type { Replayable } from '../types/replay-types.js';
import type { BlockRequest, SeatMap } from '../types/seat-types.js';
import type {
  BuyRequest,
  ExternalOption,
  HoldRequest,
  LostOrder,
  NewRunPlan,
  Order,
  RunDetail,
  RunKey,
  RunSummary,
  SearchRequest,
  SearchResult,
  Settlement,
  Trip,
} from '../types/ticket-types.js';
import { previewFrom, saleTimesToWire, sinceToWire } from './amendment-results.js';
import { delaysToWire } from './delay-results.js';
import { enterLostOrder } from './lost-orders.js';
import { type OrderCommands, requireOrderAddress } from './order-commands.js';
import { presentOrderFrom } from './order-results.js';
import { PlanStations } from './plan-stations.js';
import { selectedPassengers } from './refund-selection.js';
import { registrationBatches } from './registration-batches.js';
import { sampleJourneys } from './sample-journeys.js';
import type { Search } from './search.js';
import { seatMapFrom, setBlockFrom } from './seat-results.js';
import {
  amendFrom,
  cancellationFrom,
  lineFrom,
  orderFrom,
  publishFrom,
  runDetailFrom,
  runSummaryFrom,
} from './ticket-results.js';

/** A registration waits for new groups to be created and to elect their leaders. */
const REGISTRATION_TIMEOUT_MS = 30_000;

export class Tickets {
  readonly #planStations = new PlanStations(this);

  /** @internal */
  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
    private readonly commands: Commands,
    private readonly reads: Reads,
    private readonly searcher: Search,
    private readonly orders: OrderCommands,
    private readonly feeds: Feeds,
  ) {}

  /**
   * Finds the trains between two stations on a date, on every line that serves both stations. A stale search that finds trains
   * may miss a line that another client has registered within the last 5 s.
   * @throws RailkvError STATION_NOT_FOUND, or the first line's error if no line responded.
   */
  search(request: SearchRequest): Promise<SearchResult> {
    return this.searcher.run(request);
  }

  /**
   * Buys seats without a hold, and returns the order in the state `sold`.
   * @throws RailkvError SOLD_OUT, SEAT_TAKEN, SEAT_NOT_FOUND, NOT_YET_ON_SALE, SALE_CLOSED, DEPARTED, RUN_NOT_FOUND, RUN_CANCELLED, RUN_CHANGING,
   *   CLASS_NOT_FOUND, STATION_NOT_FOUND, STATION_MISMATCH, FROM_NOT_BEFORE_TO or PASSENGER_HOLDS_TRAIN,
   *   or PAYMENT_REQUIRED on a line with fares unless `noPrice` is set.
   *   With `external`, also PERMISSION_DENIED.
   */
  buy(request: BuyRequest & CommandOptions & BuyerOption & NoPriceOption & ExternalOption): Promise<Order> {
    return this.orders.purchase(request, 0);
  }

  /**
   * Reserves seats for `holdMs` milliseconds. Call `confirm` to buy them or `cancel` to release them. A repeated call returns the order as it
   * is now, so check its `state` before you take a payment.
   * @throws RailkvError with the same reasons as `buy`.
   */
  async hold(
    request: HoldRequest & CommandOptions & BuyerOption & NoPriceOption & ExternalOption,
  ): Promise<Order> {
    if (!(request.holdMs >= 1)) throw new RailkvError('INVALID_REQUEST', 'holdMs must be at least 1');
    return this.orders.purchase(request, request.holdMs);
  }

  /**
   * Turns a hold into sold tickets. A repeated call returns the order as it is now, which may have been refunded since. An error that is
   * due to the state of the order or its run has the order as `error.order`.
   * @param reference The order's reference.
   * @throws RailkvError ORDER_NOT_FOUND, RUN_NOT_FOUND, RUN_RETIRED, HOLD_EXPIRED, DEPARTED, NOT_A_HOLD if another request has sold the order,
   *   ALREADY_REFUNDED, ALREADY_CANCELLED (also if the railway has cancelled the train), PAYMENT_REQUIRED for an order with a price, and on a line
   *   with fares unless `noPrice` is set, or SALE_CLOSED while the train is suspended, or a restore or a recovery stops the sale. With `external`,
   *   also PERMISSION_DENIED.
   */
  confirm(
    reference: string,
    options: CommandOptions & BuyerOption & NoPriceOption & ExternalOption = {},
  ): Promise<Order> {
    return this.orders.confirm(reference, options);
  }

  /**
   * Lets a hold end `holdMs` milliseconds from now, and never shortens it. A hold can be extended to 24 hours from its start, and until its
   * train departs. Only the roles `seller`, `operator` and `service` and trusted agencies may call it. A `requestId` is optional, and must be new for each extension.
   * @throws RailkvError HOLD_LIMIT beyond those limits or for an order with a price, ORDER_NOT_FOUND, RUN_NOT_FOUND, RUN_RETIRED, HOLD_EXPIRED,
   *   NOT_A_HOLD, ALREADY_CANCELLED, ALREADY_REFUNDED, DEPARTED, SALE_CLOSED, NOT_YET_ON_SALE or PERMISSION_DENIED.
   */
  async extendHold(
    reference: string,
    options: CommandOptions & BuyerOption & { readonly holdMs: number },
  ): Promise<Order> {
    checkObject(options, 'the options of tickets.extendHold', 'an object, such as { holdMs: 600_000 }');
    const holdMs = checkInteger(options.holdMs, 'holdMs');
    if (holdMs < 1 || holdMs > HOLD_MS_MAX)
      throw invalidArgument('holdMs', `holdMs is ${holdMs}: pass from 1 to ${HOLD_MS_MAX} (24 hours)`);
    return await this.orders.change(reference, (order) => ({ extendHold: { order, holdMs } }), options);
  }

  /**
   * Enters an order that a restore or a recovery has lost, from the railway's own records, and returns it in the state `sold`. It works
   * while the sale is stopped, needs the role `operator`, and is written to the audit log. The order has no price, also on a line with fares.
   *
   * It is idempotent. If the cluster still has the order with the same journey, passengers and seats, the call returns it, and
   * confirms it first if it is a hold.
   * @throws RailkvError REQUEST_ID_REUSED if the id belongs to an order that differs or has ended, PERMISSION_DENIED, or the reasons of `buy`.
   */
  enterLost(lost: LostOrder & CallOptions & BuyerOption): Promise<Order> {
    return enterLostOrder(this, this.orders, lost, this.context.readDeadline(lost).remainingMs);
  }

  /**
   * Cancels a hold and releases its seats.
   * @throws RailkvError ORDER_NOT_FOUND, RUN_NOT_FOUND, RUN_RETIRED, NOT_A_HOLD, HOLD_EXPIRED, ALREADY_CANCELLED, ALREADY_REFUNDED or LINKED_ORDER.
   */
  cancel(reference: string, options: CommandOptions & BuyerOption = {}): Promise<Order> {
    return this.orders.change(reference, (order) => ({ cancel: { order } }), options);
  }

  /**
   * Cancels sold tickets and releases their seats. The result's `refunded` names the tickets that this request refunded, also in a replay.
   * @param options.passengers The ids of the passengers whose tickets are cancelled. Defaults to all. An empty list is rejected.
   * @throws RailkvError ORDER_NOT_FOUND, RUN_NOT_FOUND, RUN_RETIRED, NOT_SOLD, ALREADY_REFUNDED, ALREADY_CHECKED, DEPARTED or QUOTE_REQUIRED.
   */
  async refund(
    reference: string,
    options: CommandOptions & BuyerOption & { readonly passengers?: readonly string[] } = {},
  ): Promise<Order> {
    const passengerIds = selectedPassengers(options);
    return await this.orders.change(reference, (order) => ({ refund: { order, passengerIds } }), options);
  }

  /**
   * Finds out the outcome of a command that failed with UNKNOWN. The result is final: a command that has not run can no longer
   * run.
   * @param reference The error's `metadata.reference`. It is the run and the request id, as `line/train/date/id`, so for a purchase it
   *   is the order reference. An id of your own can be settled for 24 hours.
   * @throws RailkvError REQUEST_EXPIRED if the id was generated and has expired, and no order has it. Read the order in that case. A
   *   purchase can be settled for almost a day.
   */
  async settle(reference: string, options: CallOptions & BuyerOption = {}): Promise<Settlement> {
    const { run, orderId } = requireOrderAddress(reference);
    const answer = await this.commands.settle(runSubject(run), orderId, options);
    const { refusal } = answer;
    if (refusal?.reason === 'ABANDONED') return { outcome: 'never' };
    if (refusal?.reason === 'REQUEST_EXPIRED') throw expiredError(reference);
    const found = {
      ...((answer.present ?? answer.order) && { order: presentOrderFrom(answer) }),
      ...replayOf(answer),
    };
    if (refusal) return { outcome: 'refused', reason: refusal.reason, message: refusal.message, ...found };
    return { outcome: 'done', ...found };
  }

  /**
   * Reads an order by its reference. By default the result includes every acknowledged change, and the call fails without a quorum.
   * @throws RailkvError ORDER_NOT_FOUND.
   */
  async order(reference: string, options: ReadCallOptions & BuyerOption = {}): Promise<Order> {
    const { run, orderId } = requireOrderAddress(reference);
    const key = runKey(run.line, run.train, run.date);
    const deadline = this.context.readDeadline(options);
    const { response } = await readLatest(options.read, (level) =>
      this.reads.at(key, level, deadline, TICKETS.getOrder, ({ routed, read }) => ({
        routed: { ...routed, buyer: options.buyer ?? '' },
        read,
        order: { run, orderId },
      })),
    );
    return orderFrom(response.order);
  }

  /**
   * Reads a run's stops, coaches and seat inventory.
   * @throws RailkvError RUN_NOT_FOUND or LINE_NOT_FOUND.
   */
  async run(run: RunKey, options: ReadCallOptions = {}): Promise<RunDetail> {
    return runDetailFrom(await this.#getRun(run, null, options));
  }

  /**
   * Reads the coaches of a train, with the seats that are free for a journey. A purchase that names one of them can still fail with
   * SEAT_TAKEN, because the map reserves nothing.
   * @throws RailkvError RUN_NOT_FOUND or LINE_NOT_FOUND.
   */
  async seats(trip: Trip, options: ReadCallOptions = {}): Promise<SeatMap> {
    const { run, from, to } = trip;
    const response = await this.#getRun(run, { fromStop: from.stop, toStop: to.stop }, options);
    // The run may have gained stops since the offer was made.
    const [fromStop, toStop] = presentStops(runDetailFrom(response), from, to);
    const hasMoved = fromStop !== from.stop || toStop !== to.stop;
    return seatMapFrom(hasMoved ? await this.#getRun(run, { fromStop, toStop }, options) : response);
  }

  async #getRun(
    run: RunKey,
    seatMap: pb.SeatMapRequest | null,
    options: ReadCallOptions,
  ): Promise<pb.GetRunResponse> {
    const { line, train, date } = run;
    const deadline = this.context.readDeadline(options);
    const { response } = await this.reads.at(
      runKey(line, train, date),
      options.read ?? 'session',
      deadline,
      TICKETS.getRun,
      (read) => ({ ...read, run: { line, train, date }, seatMap }),
    );
    return response;
  }

  /**
   * Iterates over the runs of a line, sorted by train and date. Pages are fetched on demand, and `timeoutMs` applies to each
   * page.
   * @param options.date Lists only the runs with this date of origin.
   * @param options.nearDate Lists only the runs that have this date of origin, or travel while it is this date in any time zone.
   * @param options.cancelled Lists only the cancelled runs.
   * @param options.lastDates Lists only this many last dates of each of the line's groups.
   * @param options.suspended Lists only the runs with `suspended` or `suspensionLifted`.
   * @throws RailkvError LINE_NOT_FOUND.
   */
  async *runs(
    line: string,
    options: ReadCallOptions & {
      readonly date?: string;
      readonly suspended?: boolean;
      readonly cancelled?: boolean;
      readonly lastDates?: number;
      readonly nearDate?: string;
      /**
       * Sets `empty` in the runs that have no orders. It has their stops and seats only with `describe`.
       * @internal
       */
      readonly empty?: 'mark' | 'describe';
    } = {},
  ): AsyncIterable<RunSummary> {
    const end = prefixEnd(lineKey(line));
    let at = lineKey(line);
    let after = { train: '', date: '' };
    for (;;) {
      const { response, route } = await this.reads.at(
        at,
        options.read ?? 'stale',
        this.context.readDeadline(options),
        TICKETS.listRuns,
        (read) => ({
          ...read,
          line,
          date: options.date ?? '',
          onlySuspended: options.suspended ?? false,
          onlyCancelled: options.cancelled ?? false,
          lastDates: options.lastDates ?? 0,
          nearDate: options.nearDate ?? '',
          markEmpty: options.empty === 'mark',
          describeEmpty: options.empty === 'describe',
          afterTrain: after.train,
          afterDate: after.date,
        }),
      );
      const page = response.runs.map(runSummaryFrom);
      yield* page;
      const last = page.at(-1)?.run;
      if (response.more && last !== undefined) {
        after = { train: last.train, date: last.date };
        at = runKey(line, last.train, last.date);
        continue;
      }
      if (route.range.end.length === 0 || compareKeys(route.range.end, end) >= 0) return;
      at = route.range.end;
    }
  }

  /**
   * Follows the runs whose plan, sale, seats or orders change. Without a cursor, it begins with all runs. Read a run's state with `run`.
   * @throws RailkvError CURSOR_EXPIRED or LINE_NOT_FOUND.
   */
  changes(options: LineFeedOptions = {}): AsyncIterable<ChangeBatch<RunChange>> {
    return this.feeds.ofLines('runs', options, ({ runs }) =>
      runs.map(({ run, revision }) => ({
        run: { line: run?.line ?? '', train: run?.train ?? '', date: run?.date ?? '' },
        revision,
      })),
    );
  }

  /** Lists all lines, sorted by their id (`line`). */
  async lines(options: CallOptions = {}): Promise<readonly Line[]> {
    const deadline = this.context.readDeadline(options);
    const response = await this.placement.read(PLACEMENT.listLines, {}, deadline);
    return response.lines.map(lineFrom);
  }

  /**
   * Looks up stations by code or name, and returns the lines that serve each.
   * @param options.wider Also accepts a city, pinyin, or a part of a name, as in `search`.
   * @param options.transfers Also returns `Station.transfers`.
   */
  stations(
    asked: readonly string[],
    options: ReadCallOptions & { readonly wider?: boolean; readonly transfers?: boolean } = {},
  ): Promise<readonly StationLines[]> {
    return this.searcher.stations(
      asked,
      this.context.readDeadline(options),
      options.read,
      options.wider,
      options.transfers,
    );
  }

  /**
   * Suggests stations while a user types: those with a name or code that begins with the text, or else those with a similar name. An
   * exact match comes first, then stations with more lines. `stationName` chooses the name to show.
   * @param options.limit The number of suggestions, from 1 to 50. Defaults to 10.
   */
  async suggestStations(
    text: string,
    options: CallOptions & { readonly limit?: number } = {},
  ): Promise<readonly Station[]> {
    return await this.searcher.suggest(text, options.limit ?? 10, this.context.readDeadline(options));
  }

  /**
   * Returns example journeys, for a visitor who knows no station name. A journey is the first and last station of a train that
   * will run. Of the 64 lines with the most stations, the call takes the 8 with the most trains a day, lists the first 1,000 runs
   * of each, and returns the most frequent journeys. That is expensive, so cache the result.
   * @param options.limit The number of journeys, from 1 to 32. Defaults to 6.
   */
  sampleJourneys(options: CallOptions & { readonly limit?: number } = {}): Promise<readonly SampleJourney[]> {
    return sampleJourneys(this, this.context.env.clock.wallMs(), options);
  }

  /**
   * Registers lines: ensures that each has a Raft group, and adds its stations to the station catalogue that searches use. The call
   * is idempotent, and meant for the railway's administrators.
   * @param options.linesPerGroup How many new lines share a group, from 1 to 64. Lines whose ids are adjacent in byte order share
   *   one. By default, a call with up to 64 lines gives each its own group, and a larger call makes about four groups for each
   *   node, so pass all lines of a railway in one call. A line whose id lies within the range of an existing group always joins that group.
   * @throws RailkvError INVALID_REQUEST.
   */
  async registerLines(
    lines: readonly LineRegistration[],
    options: CallOptions & { readonly linesPerGroup?: number | undefined } = {},
  ): Promise<Registration> {
    const { linesPerGroup: asked, ...call } = options;
    if (asked !== undefined && (!Number.isInteger(asked) || asked < 1 || asked > LINES_PER_GROUP_MAX))
      throw new RailkvError(
        'INVALID_REQUEST',
        `linesPerGroup is ${asked}: use a whole number from 1 to ${LINES_PER_GROUP_MAX}`,
      );
    const deadline = this.context.commandDeadline({ timeoutMs: REGISTRATION_TIMEOUT_MS, ...call });
    const needsNodes = asked === undefined && lines.length > UNSHARED_LINES_MAX;
    const nodes = needsNodes ? (await this.placement.cluster(deadline)).nodes.length : 1;
    const linesPerGroup = asked ?? defaultLinesPerGroup(lines.length, nodes);
    const registered = new Map<string, Line>();
    let created = 0;
    for (const batch of registrationBatches(lines, linesPerGroup)) {
      const request = { lines: [...batch], ...(linesPerGroup > 1 && { linesPerGroup }) };
      const response = await this.placement.write(PLACEMENT.registerLines, request, deadline);
      for (const line of response.lines.map(lineFrom)) registered.set(line.line, line);
      created += response.created;
    }
    return { lines: lines.flatMap(({ line }) => registered.get(line) ?? []), created };
  }

  /**
   * Changes the cluster's record of which lines have fares, which `lines` returns. The order service keeps the record up to date. The
   * call is idempotent, and needs the role `service` or `operator`.
   * @internal
   */
  async recordFares(change: FareRecordChange, options: CallOptions = {}): Promise<void> {
    const { report, forget = [] } = change;
    const deadline = this.context.commandDeadline(options);
    const request = {
      forget: [...forget],
      ...(report && {
        report: { ...report, withFares: [...report.withFares], withoutFares: [...report.withoutFares] },
      }),
    };
    await this.placement.write(PLACEMENT.recordFares, request, deadline);
  }

  /**
   * Publishes a run (one train on one date) and opens its ticket sale. It is meant for the railway's administrators. The line must be registered.
   * The call registers each station that the line lacks, so that searches find the run.
   * @throws RailkvError RUN_EXISTS, LINE_NOT_FOUND, or INVALID_REQUEST, also for a plan that contradicts itself or could never sell a ticket.
   */
  async publish(plan: NewRunPlan, options: CommandOptions = {}): Promise<Replayable> {
    return await this.#planStations.around(plan.run.line, plan.stops, options, () =>
      this.commands.execute(runSubject(plan.run), { publish: publishFrom(plan) }, options, NO_RESULT),
    );
  }

  /**
   * Opens or closes the ticket sale of a run. It is meant for the railway's administrators.
   * @throws RailkvError RUN_NOT_FOUND.
   */
  async setSale(run: RunKey, open: boolean, options: CommandOptions = {}): Promise<Replayable> {
    const { line, train, date } = run;
    const setSale = { run: { line, train, date }, open };
    return await this.commands.execute(runSubject(run), { setSale }, options, NO_RESULT);
  }

  /**
   * Replaces the times at which the sale of a run opens and closes. `{}` removes them. A sale that `setSale` closed stays closed.
   * @throws RailkvError RUN_NOT_FOUND.
   */
  async setSaleTimes(run: RunKey, sale: SaleTimes, options: CommandOptions = {}): Promise<Replayable> {
    const { line, train, date } = run;
    const setSale = { run: { line, train, date }, sale: saleTimesToWire(sale) };
    return await this.commands.execute(runSubject(run), { setSale }, options, NO_RESULT);
  }

  /**
   * Reports how late a run is. The report replaces the previous one, unless that one is newer. Offers and orders show the delay, and a
   * buyer is notified when it first reaches 15, 30, 60 or 120 minutes. The sale still ends at the timetabled departure.
   * @throws RailkvError RUN_NOT_FOUND or RUN_CANCELLED.
   */
  async setDelays(run: RunKey, report: DelayReport, options: CommandOptions = {}): Promise<Replayable> {
    const { line, train, date } = run;
    const setRunning = { run: { line, train, date }, delays: delaysToWire(report) };
    return await this.commands.execute(runSubject(run), { setRunning }, options, NO_RESULT);
  }

  /**
   * Takes free seats off general sale, or keeps them as a quota for passengers who board at one stop. `run` lists the blocks.
   * @throws RailkvError BLOCK_EXISTS, SEAT_TAKEN, SEAT_NOT_FOUND, SOLD_OUT, CLASS_NOT_FOUND, RUN_NOT_FOUND, RUN_CHANGING or RUN_CANCELLED.
   */
  async block(request: BlockRequest, options: CommandOptions = {}): Promise<Replayable> {
    return await this.#setBlock(request.run, setBlockFrom(request), options);
  }

  /**
   * Puts the seats of a block on general sale. Tickets that were sold from a quota stay valid.
   * @throws RailkvError BLOCK_NOT_FOUND or RUN_NOT_FOUND.
   */
  async unblock(run: RunKey, name: string, options: CommandOptions = {}): Promise<Replayable> {
    const { line, train, date } = run;
    return await this.#setBlock(run, { run: { line, train, date }, block: { name }, release: true }, options);
  }

  async #setBlock(
    run: RunKey,
    setBlock: pb.SetBlock.$Properties,
    options: CommandOptions,
  ): Promise<Replayable> {
    return await this.commands.execute(runSubject(run), { setBlock }, options, NO_RESULT);
  }

  /**
   * Changes the stops or coaches of a published run. The new plan applies immediately. The run's orders are adjusted in the following
   * seconds: each order keeps or gets valid seats, or else is withdrawn (ended, with a refund of the whole fare). Its buyer is notified.
   * `run` shows the progress in `adjusting` and `effects`. Refunds cannot be undone, so call `previewAmend` first.
   * @throws RailkvError RUN_NOT_FOUND, PLAN_CHANGED, COACH_NOT_FOUND, INVALID_AMENDMENT, RUN_CHANGING or RUN_CANCELLED.
   */
  async amend(amendment: Amendment, options: CommandOptions = {}): Promise<Amended> {
    const { run, stops = [] } = amendment;
    const amend = amendmentToWire(amendment);
    return await this.#planStations.around(run.line, stops, options, () => this.#amend(run, amend, options));
  }

  /**
   * Cancels a run permanently. Its held and sold orders end with a refund of the whole fare, except those whose journeys have ended.
   * @throws RailkvError RUN_NOT_FOUND, PLAN_CHANGED, RUN_CANCELLED, or INVALID_AMENDMENT if `sinceMs` is required.
   */
  async cancelRun(cancellation: Cancellation, options: CommandOptions = {}): Promise<Amended> {
    return await this.#amend(cancellation.run, cancellationFrom(cancellation), options);
  }

  /**
   * Corrects an amendment or a cancellation that took effect earlier than recorded. Orders that it then affects are adjusted.
   * @throws RailkvError RUN_NOT_FOUND or INVALID_AMENDMENT.
   */
  async backdate(backdating: Backdating, options: CommandOptions = {}): Promise<Amended> {
    return await this.#amend(backdating.run, backdatingToWire(backdating), options);
  }

  /** Returns what `backdate` would do, and changes nothing. @throws RailkvError with the reasons of `backdate`. */
  async previewBackdate(backdating: Backdating, options: ReadCallOptions = {}): Promise<AmendmentPreview> {
    return await this.#preview(backdating.run, backdatingToWire(backdating), options);
  }

  /**
   * Starts the reversible first stage of a cancellation. The sale stops, and buyers are notified and may return their tickets without
   * a fee, but no order ends. `cancelRun` confirms it. The call changes nothing if the run is suspended, or after `resumeRun` with `lift`.
   * @throws RailkvError RUN_NOT_FOUND, RUN_CANCELLED, or INVALID_AMENDMENT if `sinceMs` is required.
   */
  async suspendRun(request: SuspensionRequest, options: CommandOptions = {}): Promise<Replayable> {
    const { run, reason, sinceMs } = request;
    const action = pb.Suspend.Action.ACTION_SUSPEND;
    return await this.#suspend(run, { action, reason, ...sinceToWire(sinceMs) }, options);
  }

  /**
   * Ends a suspension. The sale resumes, and buyers are notified.
   * @param options.lift Overrules the source of the suspension: `suspendRun` has no effect until this is called without `lift`.
   * @throws RailkvError RUN_NOT_FOUND or RUN_CANCELLED.
   */
  async resumeRun(
    run: RunKey,
    options: CommandOptions & { readonly lift?: boolean } = {},
  ): Promise<Replayable> {
    const { ACTION_LIFT, ACTION_RESUME } = pb.Suspend.Action;
    return await this.#suspend(run, { action: options.lift ? ACTION_LIFT : ACTION_RESUME }, options);
  }

  async #suspend(run: RunKey, fields: pb.Suspend.$Properties, options: CommandOptions): Promise<Replayable> {
    const { line, train, date } = run;
    const suspend = { run: { line, train, date }, ...fields };
    return await this.commands.execute(runSubject(run), { suspend }, options, NO_RESULT);
  }

  /**
   * Freezes a departed run permanently, so that it can be archived. It can still be read, but commands on it fail with RUN_RETIRED. The
   * call is idempotent, and needs the role `operator`.
   * @throws RailkvError RUN_IN_USE, RUN_NOT_FOUND or RUN_RETIRED.
   *   Like other writes, it can also fail with REQUEST_EXPIRED, NOT_AFTER_TOO_FAR or ABANDONED.
   */
  async seal(run: RunKey, options: CallOptions = {}): Promise<void> {
    const { line, train, date } = run;
    await this.commands.execute(
      runSubject(run),
      { seal: { run: { line, train, date } } },
      options,
      NO_RESULT,
    );
  }

  /**
   * Permanently deletes a run that `seal` has frozen, and its orders. Save the results of `run` and `staff.orders` first, as `railkv
   * archive` does. The call is idempotent, and needs the role `operator`.
   * @throws RailkvError RUN_IN_USE if the run is not sealed, or RUN_NOT_FOUND.
   *   Like other writes, it can also fail with REQUEST_EXPIRED, NOT_AFTER_TOO_FAR or ABANDONED.
   */
  async retire(run: RunKey, options: CallOptions = {}): Promise<void> {
    const { line, train, date } = run;
    await this.commands.execute(
      runSubject(run),
      { retire: { run: { line, train, date } } },
      options,
      NO_RESULT,
    );
  }

  /**
   * Returns what `amend` would do to the run's orders as they are now, and changes nothing. The read is linearizable by default.
   * @throws RailkvError with the reasons of `amend`.
   */
  async previewAmend(amendment: Amendment, options: ReadCallOptions = {}): Promise<AmendmentPreview> {
    return await this.#preview(amendment.run, amendmentToWire(amendment), options);
  }

  /**
   * Returns what `cancelRun` would do to the run's orders as they are now, and changes nothing.
   * @throws RailkvError with the reasons of `cancelRun`.
   */
  async previewCancelRun(
    cancellation: Cancellation,
    options: ReadCallOptions = {},
  ): Promise<AmendmentPreview> {
    return await this.#preview(cancellation.run, cancellationFrom(cancellation), options);
  }

  async #amend(run: RunKey, amend: pb.Amend.$Properties, options: CommandOptions): Promise<Amended> {
    return await this.commands.execute(runSubject(run), { amend }, options, AMENDED);
  }

  async #preview(
    run: RunKey,
    amend: pb.Amend.$Properties,
    options: ReadCallOptions,
  ): Promise<AmendmentPreview> {
    const { response } = await this.reads.at(
      runKey(run.line, run.train, run.date),
      options.read ?? 'linearizable',
      this.context.readDeadline(options),
      TICKETS.previewAmend,
      (read) => ({ ...read, amend }),
    );
    return previewFrom(response);
  }
}

const amendmentToWire = (amendment: Amendment): pb.Amend.$Properties => ({
  ...amendFrom(amendment),
  releaseBlocks: [...(amendment.releaseBlocks ?? [])],
});

const backdatingToWire = ({
  run: { line, train, date },
  version,
  sinceMs,
}: Backdating): pb.Amend.$Properties => ({
  run: { line, train, date },
  backdatedVersion: version,
  ...sinceToWire(sinceMs),
});

const AMENDED: ResultMapping<Amended> = { result: ({ planVersion }) => ({ planVersion }) };
const NO_RESULT: ResultMapping<Replayable> = { result: () => ({}) };
