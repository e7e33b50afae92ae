/** Quotes the fares that searches show: of single journeys, and of all journeys of a run, which gateways keep by version. */
import type { CallOptions } from '../../../client/index.js';
import { encodeRefundTerms } from '../../../client/tickets/refund-terms.js';
import type { Clock } from '../../../env/env.js';
import { presentStops } from '../../../proto/added-stops.js';
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { PRICED_JOURNEYS_MAX } from '../../../proto/order-limits.js';
import { FARE_TABLES_MAX, pairTable, TABLE_STOPS_MAX } from '../../../proto/stop-pairs.js';
import type { Fares } from '../../fares/fares.js';
import { fareOfKind } from '../../sales/rules/reduced-fares.js';
import { refundTermsOf } from '../../sales/rules/rules.js';
import { transferRulesToWire } from '../../sales/rules/transfer-rules.js';
import type { Pricing } from './pricing.js';
import { type Plan, type RunPlans, stopOf } from './run-plans.js';
import type { Tariff } from './tariff.js';

const WITHOUT_PRICE: ReadonlySet<string> = new Set(['RUN_NOT_FOUND', 'LINE_NOT_FOUND', 'STATION_MISMATCH']);

/** The full fare in each class of a plan, or undefined for a class that has none. */
type Amounts = readonly (number | undefined)[];

export class FareQuotes {
  /** Versions are counted by each process, because processes reload their files at different times. */
  readonly #issuer: string;
  #version = 0;
  #versioned: readonly unknown[] = [];

  constructor(
    private readonly plans: RunPlans,
    private readonly pricing: Pricing,
    clock: Clock,
  ) {
    this.#issuer = `${clock.wallMs()}/${clock.monotonicMs()}`;
  }

  async journeys(
    asked: readonly pb.Journey.$Properties[],
    tariff: Tariff,
    call: CallOptions,
  ): Promise<pb.FaresResponse.$Properties> {
    refuseMoreThan(PRICED_JOURNEYS_MAX, asked, 'journeys');
    const quote = async (journey: pb.Journey.$Properties): Promise<pb.JourneyFares.$Properties> => ({
      classes: await this.#withPlan(journey, tariff, call, (plan, fares) => {
        const stops = stopsIn(plan, journey);
        return stops ? classFares(plan, amountsOf(plan, fares, ...stops), tariff) : [];
      }),
    });
    return {
      currency: tariff.fares.currency,
      trial: tariff.fares.isTrial === true,
      ...(asked.length === 0 && {
        refundTerms: encodeRefundTerms(refundTermsOf(tariff.rules)),
        conditions: tariff.rules.fareConditions,
      }),
      journeys: await Promise.all(asked.map(quote)),
    };
  }

  async tables(
    runs: readonly pb.FareTablesRequest.Run.$Properties[],
    tariff: Tariff,
    call: CallOptions,
  ): Promise<pb.FareTablesResponse.$Properties> {
    refuseMoreThan(FARE_TABLES_MAX, runs, 'runs');
    // The version is taken first, so that a table is never older than its version.
    const version = this.#versionOf(tariff);
    const distinct: pb.JourneyFares.$Properties[] = [];
    const positions = new Map<string, number>();
    const tableOf = (plan: Plan, fares: Fares): number[] => {
      const classes = JSON.stringify(plan.classes);
      return pairTable(plan.stops.length, (from, to) => {
        const amounts = amountsOf(plan, fares, from, to);
        const key = amounts.join() + classes;
        if (!positions.has(key))
          positions.set(key, distinct.push({ classes: classFares(plan, amounts, tariff) }) - 1);
        return positions.get(key)!;
      });
    };
    const tables = await Promise.all(
      runs.map(async (asked) => ({
        fares: await this.#withPlan(asked, tariff, call, (plan, fares) =>
          plan.version === (asked.planVersion || 1) && plan.stops.length <= TABLE_STOPS_MAX
            ? tableOf(plan, fares)
            : [],
        ),
      })),
    );
    return {
      issuer: this.#issuer,
      version,
      currency: tariff.fares.currency,
      fares: distinct,
      tables,
      ...(runs.length === 0 && { transfers: transferRulesToWire(tariff.rules) }),
    };
  }

  #versionOf({ fares, rules }: Tariff): number {
    const inputs = [fares, rules, this.pricing.latest];
    if (inputs.some((each, at) => each !== this.#versioned[at])) this.#version += 1;
    this.#versioned = inputs;
    return this.#version;
  }

  async #withPlan<Item>(
    asked: pb.Journey.$Properties,
    tariff: Tariff,
    call: CallOptions,
    quote: (plan: Plan, fares: Fares) => Item[],
  ): Promise<Item[]> {
    const { run, planVersion } = asked;
    try {
      const plan = await this.plans.of(
        { line: run?.line ?? '', train: run?.train ?? '', date: run?.date ?? '' },
        call,
        (cached) => cached.version >= (planVersion ?? 0) && stopsIn(cached, asked) !== undefined,
      );
      return quote(plan, await this.pricing.faresFor(tariff.fares, plan));
    } catch (error) {
      if (!(error instanceof RailkvError) || !WITHOUT_PRICE.has(error.reason)) throw error;
      return [];
    }
  }
}

function refuseMoreThan(max: number, { length }: readonly unknown[], items: string): void {
  if (length > max)
    throw new RailkvError('INVALID_REQUEST', `the request has ${length} ${items}: ask for ${max} at most`);
}

/** The indexes of a journey's stops in a plan, or undefined if the plan has other stations there. */
function stopsIn(plan: Plan, journey: pb.Journey.$Properties): readonly [number, number] | undefined {
  const from = { stop: journey.fromStop ?? 0, station: journey.fromStation ?? '' };
  const to = { stop: journey.toStop ?? 0, station: journey.toStation ?? '' };
  const stops = presentStops(plan, from, to);
  const matches = [from, to].every(
    ({ station }, end) => station === '' || plan.stops[stops[end]!]?.station === station,
  );
  return matches ? stops : undefined;
}

function amountsOf(plan: Plan, fares: Fares, from: number, to: number): Amounts {
  const { run, classes } = plan;
  const journey = {
    line: run.line,
    train: run.train,
    date: run.date,
    from: stopOf(plan, from),
    to: stopOf(plan, to),
    classes,
  };
  return fares.quoteAll(journey).map((quote) => (quote.kind === 'fare' ? quote.amount : undefined));
}

function classFares(
  { classes }: Plan,
  amounts: Amounts,
  { fares, rules }: Tariff,
): pb.ClassFare.$Properties[] {
  return classes.flatMap((each, at) => {
    const amount = amounts[at];
    if (amount === undefined) return [];
    const reduced = [...rules.reducedFares.keys()].map((kind) => ({
      kind,
      amount: fareOfKind(rules.reducedFares, kind, amount, fares.currency),
    }));
    return { class: each, amount, ...(reduced.length > 0 && { reduced }) };
  });
}
