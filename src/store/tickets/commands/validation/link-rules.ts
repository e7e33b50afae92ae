/** Validates the links and the waiting time of a purchase, and the commands Transfer and Linked. */
import type { pb } from '../../../../proto/index.js';
import {
  CHOICES_MAX,
  LEGS_MAX,
  LINK_KINDS,
  LINK_ROLES,
  legShares,
} from '../../../../rules/orders/order-links.js';
import { formatOrderReference, parseOrderReference } from '../../../../rules/orders/order-reference.js';
import { AMOUNT_MAX, OPENS_MS_MAX, PASSENGERS_MAX } from '../../limits.js';
import { type Link, linkOf } from '../../orders/link.js';
import { sumOf } from '../../orders/money.js';
import { countProblem, isName, orderProblem, type Problem } from './field-rules.js';

type Maybe<T> = T | null | undefined;

const amountProblem = (field: string, amount: Maybe<number>): Problem | undefined =>
  countProblem(field, amount, 0, AMOUNT_MAX);

const momentProblem = (field: string, atMs: Maybe<number>): Problem | undefined =>
  countProblem(field, atMs, 0, OPENS_MS_MAX);

const unless = (isValid: boolean, field: string, message: string): Problem | undefined =>
  isValid ? undefined : { field, message };

/** Accepts only the canonical spelling, because links are found by comparing references. */
function referenceProblem(field: string, reference: Maybe<string>): Problem | undefined {
  const address = parseOrderReference(reference ?? '');
  const isValid =
    address !== undefined &&
    orderProblem({ run: address, orderId: address.orderId }) === undefined &&
    formatOrderReference(address) === reference;
  return unless(isValid, field, 'must be an order reference exactly as the store returns it');
}

/** @param purchase has links or a waiting time, and its other fields are valid */
export function linksProblem(purchase: pb.Purchase): Problem | undefined {
  const { waitUntilMs, passengers } = purchase;
  const price = sumOf(purchase.fares);
  const links = purchase.links.map(linkOf);
  const problem =
    unless(price > 0, 'fares', 'must be given for an order that has links or waits for seats') ??
    momentProblem('wait_until_ms', waitUntilMs) ??
    unless(!waitUntilMs || !passengers[0]?.seat, 'passengers', 'must not name seats on the waitlist');
  if (problem !== undefined || links[0] === undefined) return problem;
  const { kind, role } = links[0];
  const max = role === 'secondary' ? 1 : kind === 'leg' ? LEGS_MAX - 1 : CHOICES_MAX - 1;
  return (
    unless(
      LINK_KINDS.some((each) => each === kind),
      'links.kind',
      'must be leg, choice or change',
    ) ??
    unless(
      LINK_ROLES.some((each) => each === role),
      'links.role',
      'must be primary or secondary',
    ) ??
    unless(kind !== 'change' || role === 'secondary', 'links.role', 'must be secondary for a change') ??
    unless(
      links.length <= max && links.every((link) => link.kind === kind && link.role === role),
      'links',
      `must be at most ${max}, with the same kind and role`,
    ) ??
    unless(
      (kind === 'choice') === !!waitUntilMs,
      'wait_until_ms',
      'must be set for a choice, and not for a leg or a change',
    ) ??
    unless(
      links.every(
        ({ changeFees }) => !changeFees || (kind === 'change' && changeFees.length === passengers.length),
      ),
      'links.change_fees',
      'must be empty, or have one amount for each passenger of a change',
    ) ??
    links.map((link) => linkProblem(link, price)).find((each) => each !== undefined) ??
    amountProblem('links.share', price + legShares({ links })) ??
    unless(kind === 'change' || areOnOtherRuns(purchase, links), 'links', 'must each be on another run')
  );
}

function linkProblem(link: Link, price: number): Problem | undefined {
  const { kind, role, share } = link;
  const isFresh = link.amount + link.pendingMs + link.lost + link.passengerIds.length === 0;
  return (
    referenceProblem('links.reference', link.reference) ??
    (link.booking ? referenceProblem('links.booking', link.booking) : undefined) ??
    momentProblem('links.last_departure_ms', link.lastDepartureMs) ??
    momentProblem('links.arrive_by_ms', link.arriveByMs) ??
    (role === 'primary'
      ? unless(share > 0 === (kind === 'leg'), 'links.share', 'must be above 0 for a leg, and 0 for a choice')
      : unless(
          share === price || (share === 0 && kind === 'change'),
          'links.share',
          'must be the sum of the fares',
        )) ??
    amountProblem('links.refund', link.refund) ??
    amountProblem('links.change_fees', sumOf(link.changeFees ?? [])) ??
    momentProblem('links.until_ms', link.untilMs) ??
    momentProblem('links.departure_ms', link.departureMs) ??
    unless(isFresh, 'links', 'must not set amount, pending_ms, passenger_ids or lost')
  );
}

function areOnOtherRuns({ run }: pb.Purchase, links: readonly Link[]): boolean {
  const runs = [run, ...links.map(({ reference }) => parseOrderReference(reference))];
  return new Set(runs.map((each) => [each?.line, each?.train, each?.date].join('\0'))).size === runs.length;
}

export function transferProblem(transfer: pb.Transfer): Problem | undefined {
  const passengers = transfer.passengerIds;
  const count = new Set(passengers.filter(isName)).size;
  return (
    orderProblem(transfer.order) ??
    referenceProblem('to', transfer.to) ??
    unless(
      count === passengers.length && count >= 1 && count <= PASSENGERS_MAX,
      'passenger_ids',
      `must be 1 to ${PASSENGERS_MAX} passenger ids, each once`,
    ) ??
    amountProblem('amount', transfer.amount) ??
    amountProblem('refund', transfer.refund) ??
    momentProblem('until_ms', transfer.untilMs) ??
    momentProblem('departure_ms', transfer.departureMs)
  );
}

export const linkedProblem = ({
  order,
  reference,
  amount,
  lastDepartureMs,
}: pb.Linked): Problem | undefined =>
  orderProblem(order) ??
  referenceProblem('reference', reference) ??
  amountProblem('amount', amount) ??
  momentProblem('last_departure_ms', lastDepartureMs);

export const reviewProblem = ({ order, waiver, changeFees }: pb.Review): Problem | undefined =>
  orderProblem(order) ??
  countProblem('change_fees', changeFees.length, 0, PASSENGERS_MAX) ??
  changeFees
    .map(({ amount }) => amountProblem('change_fees.amount', amount))
    .find((each) => each !== undefined) ??
  (waiver ? referenceProblem('waiver.broken_at', waiver.brokenAt) : undefined);
