/** Applies the transfer rules to the legs of an itinerary before they are sold or changed. */

import type { CallOptions, LinkRequest, Order, TicketsApi } from '../../../client/index.js';
import type { RunKey } from '../../../client/types/ticket-types.js';
import { RailkvError } from '../../../proto/errors.js';
import {
  expectedArrivalMs,
  expectedDepartureMs,
  type TimedJourney,
} from '../../../rules/trains/expected-times.js';
import type { Leg } from '../../sales/booking/legs.js';
import type { BookingReader } from '../../sales/booking/reader.js';
import {
  type ConnectionFault,
  connectionFault,
  type TransferRules,
  type TransferStation,
  transferMs,
} from '../../sales/rules/transfer-rules.js';
import type { OrderIntent } from './order-intent.js';
import { strayTransfer } from './stray-transfers.js';

/** An order has this shape. */
export interface Ride extends TimedJourney {
  readonly run: RunKey;
  readonly from: { readonly station: string; readonly name: string };
  readonly to: { readonly station: string; readonly name: string };
}

/** What a leg records about its changes of train. */
export type LegTimes = Required<Pick<LinkRequest, 'arriveByMs' | 'transferTimes'>>;

export const rideOf = ({ plan, from, to }: OrderIntent): Ride => ({
  run: plan.run,
  from,
  to,
  departureMs: from.departureMs,
  arrivalMs: to.arrivalMs,
  delay: { departureS: from.delay?.departureS ?? 0, arrivalS: to.delay?.arrivalS ?? 0 },
});

export class Connections {
  /** The stations that have been read, by code. An instance serves one request, so they do not become outdated. */
  readonly #known = new Map<string, TransferStation>();

  constructor(
    private readonly tickets: Pick<TicketsApi, 'stations'>,
    private readonly rules: TransferRules,
    private readonly call: CallOptions,
  ) {}

  /**
   * Checks a new itinerary. The return journey may start at any station.
   * @throws RailkvError BAD_CONNECTION
   */
  async check(outward: readonly Ride[], returning: readonly Ride[]): Promise<readonly LegTimes[]> {
    const first = await this.#fault(outward);
    if (first !== undefined) throw badConnection(first);
    const second = await this.#fault(returning);
    if (second !== undefined)
      throw badConnection({
        ...second,
        leg: outward.length + second.leg,
        message: `on the return journey, ${second.message}`,
      });
    const [last, next] = [outward.at(-1), returning[0]];
    if (last && next && overlaps(last, next))
      throw badConnection({
        kind: 'overlap',
        leg: outward.length,
        message: 'the return journey departs before the outward journey arrives: choose a later train',
      });
    const rides = [...outward, ...returning];
    const needs = await Promise.all(
      rides.map(async (ride, at) =>
        at === 0 || at === outward.length ? 0 : await this.transferMs(rides[at - 1]!, ride),
      ),
    );
    return needs.map((beforeMs, at) => {
      const afterMs = needs[at + 1] ?? 0;
      return {
        arriveByMs: (rides[at + 1]?.departureMs ?? 0) - afterMs,
        transferTimes: { beforeMs, afterMs },
      };
    });
  }

  /**
   * Checks that a new train for one leg fits the neighbouring legs that the passenger still has. The length of the journey is not
   * limited, because an itinerary is moved to another day one leg at a time.
   * @returns undefined if the order is not a leg of an itinerary.
   * @throws RailkvError BAD_CONNECTION or SERVER_BUSY
   */
  async checkChange(
    reader: BookingReader,
    old: Order,
    passengers: readonly string[],
    ride: Ride,
  ): Promise<LegTimes | undefined> {
    let [beforeMs, afterMs, arriveByMs] = [0, 0, Infinity];
    for (const passenger of passengers) {
      const legs = (await reader.itinerary(old, passenger))?.legs ?? [];
      const at = legs.findIndex(({ order }) => order?.reference === old.reference);
      if (at < 0) return undefined;
      await this.#checkFits(legs, at, ride, passenger);
      const [previous, next, { returning }] = [legs[at - 1], legs[at + 1], legs[at]!];
      if (previous?.order && previous.returning === returning)
        beforeMs = Math.max(beforeMs, await this.transferMs(previous.order, ride));
      if (next?.order && next.returning === returning)
        afterMs = Math.max(afterMs, await this.transferMs(ride, next.order));
      if (next?.order?.state === 'sold') arriveByMs = Math.min(arriveByMs, next.order.departureMs - afterMs);
    }
    return { arriveByMs: Number.isFinite(arriveByMs) ? arriveByMs : 0, transferTimes: { beforeMs, afterMs } };
  }

  async #checkFits(legs: readonly Leg[], leg: number, ride: Ride, passenger: string): Promise<void> {
    for (const [at, { order, returning }] of legs.entries()) {
      const isKept = order?.tickets.some(
        ({ passengerId, state }) => passengerId === passenger && (state === 'sold' || state === 'held'),
      );
      if (at === leg || order === undefined || !isKept || order.suspension !== undefined) continue;
      const isChange = Math.abs(at - leg) === 1 && returning === legs[leg]?.returning;
      const kind = await (at < leg
        ? this.#between(order, ride, isChange)
        : this.#between(ride, order, isChange));
      if (kind === undefined) continue;
      const message = `the new train does not connect with ${order.run.train} from ${order.from.name} to ${order.to.name}: choose another train, or change or refund ${order.reference} first`;
      throw badConnection({ kind, leg, message });
    }
  }

  /** The time that a passenger needs to change from the first train to the second, or 0 if the rules do not allow the change. */
  async transferMs(first: Ride, second: Ride): Promise<number> {
    const stationOf = await this.#stations([first, second]);
    return (
      transferMs(
        this.rules,
        { run: first.run, to: stationOf(first.to) },
        { run: second.run, from: stationOf(second.from) },
      ) ?? 0
    );
  }

  /** @param isChange Whether the passenger changes directly from the first train to the second. */
  async #between(first: Ride, second: Ride, isChange: boolean): Promise<ConnectionFault['kind'] | undefined> {
    if (!isChange) return overlaps(first, second) ? 'overlap' : undefined;
    const kind = (await this.#fault([first, second]))?.kind;
    return kind === 'too-long' ? undefined : kind;
  }

  async #fault(rides: readonly Ride[]): Promise<ConnectionFault | undefined> {
    const stationOf = await this.#stations(rides);
    const legs = rides.map((ride) => ({ ...ride, from: stationOf(ride.from), to: stationOf(ride.to) }));
    for (const [leg, next] of legs.entries()) {
      const previous = legs[leg - 1];
      if (previous === undefined || overlaps(rides[leg - 1]!, rides[leg]!)) continue;
      const waitMs = expectedDepartureMs(next) - expectedArrivalMs(previous);
      const change = { from: previous.to, to: next.from, waitMs };
      const stray = await strayTransfer(this.tickets, this.rules, change, this.call);
      if (stray !== undefined)
        return {
          kind: 'no-transfer',
          leg,
          message: `the rule transfers may forbid the change at ${next.from.name}, because it names the unknown station ${stray}: the railway must correct or remove that row of its rules file`,
        };
    }
    return connectionFault(this.rules, legs);
  }

  async #stations(rides: readonly Ride[]): Promise<(stop: Ride['from']) => TransferStation> {
    const changes = rides.slice(1).flatMap(({ from }, at) => [rides[at]!.to.station, from.station]);
    const codes = [...new Set(changes)].filter((code) => !this.#known.has(code));
    if (codes.length > 0)
      for (const { station } of await this.tickets.stations(codes, { ...this.call, transfers: true }))
        if (station !== undefined) this.#known.set(station.code, station);
    return ({ station: code, name }) => this.#known.get(code) ?? { code, name };
  }
}

const overlaps = (first: Ride, second: Ride): boolean =>
  expectedDepartureMs(second) < expectedArrivalMs(first);

const badConnection = ({ kind, leg, message }: ConnectionFault): RailkvError =>
  new RailkvError('BAD_CONNECTION', message, { metadata: { cause: kind, leg: String(leg) } });
