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
import type { TicketsApi } from '../api.js';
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

type OrderOptions = CommandOptions & BuyerOption;

/** A registration waits for new groups to be created and to elect their leaders. */
const REGISTRATION_TIMEOUT_MS = 30_000;

export class Tickets implements TicketsApi {
  readonly #planStations = new PlanStations(this);

  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
    private readonly commands: Commands,
    private readonly reads: Reads,
    private readonly searcher: Search,
    private readonly orders: OrderCommands,
    private readonly feeds: Feeds,
  ) {}

  search(request: SearchRequest): Promise<SearchResult> {
    return this.searcher.run(request);
  }

  buy(request: BuyRequest & OrderOptions & NoPriceOption & ExternalOption): Promise<Order> {
    return this.orders.purchase(request, 0);
  }

  async hold(request: HoldRequest & OrderOptions & NoPriceOption & ExternalOption): Promise<Order> {
    if (!(request.holdMs >= 1)) throw new RailkvError('INVALID_REQUEST', 'holdMs must be at least 1');
    return this.orders.purchase(request, request.holdMs);
  }

  confirm(reference: string, options: OrderOptions & NoPriceOption & ExternalOption = {}): Promise<Order> {
    return this.orders.confirm(reference, options);
  }

  async extendHold(reference: string, options: OrderOptions & { readonly holdMs: number }): Promise<Order> {
    checkObject(options, 'the options of tickets.extendHold', 'an object, such as { holdMs: 600_000 }');
    const holdMs = checkInteger(options.holdMs, 'holdMs');
    if (holdMs < 1 || holdMs > HOLD_MS_MAX)
      throw invalidArgument('holdMs', `holdMs is ${holdMs}: pass from 1 to ${HOLD_MS_MAX} (24 hours)`);
    return await this.orders.change(reference, (order) => ({ extendHold: { order, holdMs } }), options);
  }

  enterLost(lost: LostOrder & CallOptions & BuyerOption): Promise<Order> {
    return enterLostOrder(this, this.orders, lost, this.context.readDeadline(lost).remainingMs);
  }

  cancel(reference: string, options: OrderOptions = {}): Promise<Order> {
    return this.orders.change(reference, (order) => ({ cancel: { order } }), options);
  }

  async refund(
    reference: string,
    options: OrderOptions & { readonly passengers?: readonly string[] } = {},
  ): Promise<Order> {
    const passengerIds = selectedPassengers(options);
    return await this.orders.change(reference, (order) => ({ refund: { order, passengerIds } }), options);
  }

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

  async run(run: RunKey, options: ReadCallOptions = {}): Promise<RunDetail> {
    return runDetailFrom(await this.#getRun(run, null, options));
  }

  async seats({ run, from, to }: Trip, options: ReadCallOptions = {}): Promise<SeatMap> {
    const response = await this.#getRun(run, { fromStop: from.stop, toStop: to.stop }, options);
    // The run may have gained stops since the offer was made.
    const [fromStop, toStop] = presentStops(runDetailFrom(response), from, to);
    const hasMoved = fromStop !== from.stop || toStop !== to.stop;
    return seatMapFrom(hasMoved ? await this.#getRun(run, { fromStop, toStop }, options) : response);
  }

  async #getRun(
    run: RunKey,
    seatMap: pb.SeatMapRequest.$Properties | null,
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

  async *runs(
    line: string,
    options: Parameters<TicketsApi['runs']>[1] = {},
  ): AsyncGenerator<RunSummary, void, undefined> {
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

  changes(options: LineFeedOptions = {}): AsyncIterable<ChangeBatch<RunChange>> {
    return this.feeds.ofLines('runs', options, ({ runs }) =>
      runs.map(({ run, revision }) => ({
        run: { line: run?.line ?? '', train: run?.train ?? '', date: run?.date ?? '' },
        revision: revision ?? 0,
      })),
    );
  }

  async lines(options: CallOptions = {}): Promise<readonly Line[]> {
    const deadline = this.context.readDeadline(options);
    const response = await this.placement.read(PLACEMENT.listLines, {}, deadline);
    return response.lines.map(lineFrom);
  }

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

  async suggestStations(
    text: string,
    options: CallOptions & { readonly limit?: number } = {},
  ): Promise<readonly Station[]> {
    return await this.searcher.suggest(text, options.limit ?? 10, this.context.readDeadline(options));
  }

  sampleJourneys(options: CallOptions & { readonly limit?: number } = {}): Promise<readonly SampleJourney[]> {
    return sampleJourneys(this, this.context.env.clock.wallMs(), options);
  }

  async registerLines(
    lines: readonly LineRegistration[],
    { linesPerGroup: asked, ...options }: CallOptions & { readonly linesPerGroup?: number | undefined } = {},
  ): Promise<Registration> {
    if (asked !== undefined && (!Number.isInteger(asked) || asked < 1 || asked > LINES_PER_GROUP_MAX))
      throw new RailkvError(
        'INVALID_REQUEST',
        `linesPerGroup is ${asked}: use a whole number from 1 to ${LINES_PER_GROUP_MAX}`,
      );
    const deadline = this.context.commandDeadline({ timeoutMs: REGISTRATION_TIMEOUT_MS, ...options });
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

  async recordFares({ report, forget = [] }: FareRecordChange, options: CallOptions = {}): Promise<void> {
    const deadline = this.context.commandDeadline(options);
    const request = {
      forget: [...forget],
      ...(report && {
        report: { ...report, withFares: [...report.withFares], withoutFares: [...report.withoutFares] },
      }),
    };
    await this.placement.write(PLACEMENT.recordFares, request, deadline);
  }

  async publish(plan: NewRunPlan, options: CommandOptions = {}): Promise<Replayable> {
    return await this.#planStations.around(plan.run.line, plan.stops, options, () =>
      this.commands.execute(runSubject(plan.run), { publish: publishFrom(plan) }, options, NO_RESULT),
    );
  }

  async setSale(run: RunKey, open: boolean, options: CommandOptions = {}): Promise<Replayable> {
    const { line, train, date } = run;
    const setSale = { run: { line, train, date }, open };
    return await this.commands.execute(runSubject(run), { setSale }, options, NO_RESULT);
  }

  async setSaleTimes(run: RunKey, sale: SaleTimes, options: CommandOptions = {}): Promise<Replayable> {
    const { line, train, date } = run;
    const setSale = { run: { line, train, date }, sale: saleTimesToWire(sale) };
    return await this.commands.execute(runSubject(run), { setSale }, options, NO_RESULT);
  }

  async setDelays(run: RunKey, report: DelayReport, options: CommandOptions = {}): Promise<Replayable> {
    const { line, train, date } = run;
    const setRunning = { run: { line, train, date }, delays: delaysToWire(report) };
    return await this.commands.execute(runSubject(run), { setRunning }, options, NO_RESULT);
  }

  async block(request: BlockRequest, options: CommandOptions = {}): Promise<Replayable> {
    return await this.#setBlock(request.run, setBlockFrom(request), options);
  }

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

  async amend(amendment: Amendment, options: CommandOptions = {}): Promise<Amended> {
    const { run, stops = [] } = amendment;
    const amend = amendmentToWire(amendment);
    return await this.#planStations.around(run.line, stops, options, () => this.#amend(run, amend, options));
  }

  async cancelRun(cancellation: Cancellation, options: CommandOptions = {}): Promise<Amended> {
    return await this.#amend(cancellation.run, cancellationFrom(cancellation), options);
  }

  async backdate(backdating: Backdating, options: CommandOptions = {}): Promise<Amended> {
    return await this.#amend(backdating.run, backdatingToWire(backdating), options);
  }

  async previewBackdate(backdating: Backdating, options: ReadCallOptions = {}): Promise<AmendmentPreview> {
    return await this.#preview(backdating.run, backdatingToWire(backdating), options);
  }

  async suspendRun(
    { run, reason, sinceMs }: SuspensionRequest,
    options: CommandOptions = {},
  ): Promise<Replayable> {
    const action = pb.Suspend.Action.ACTION_SUSPEND;
    return await this.#suspend(run, { action, reason, ...sinceToWire(sinceMs) }, options);
  }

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

  async seal({ line, train, date }: RunKey, options: CallOptions = {}): Promise<void> {
    const run = { line, train, date };
    await this.commands.execute(runSubject(run), { seal: { run } }, options, NO_RESULT);
  }

  async retire({ line, train, date }: RunKey, options: CallOptions = {}): Promise<void> {
    const run = { line, train, date };
    await this.commands.execute(runSubject(run), { retire: { run } }, options, NO_RESULT);
  }

  async previewAmend(amendment: Amendment, options: ReadCallOptions = {}): Promise<AmendmentPreview> {
    return await this.#preview(amendment.run, amendmentToWire(amendment), options);
  }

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
