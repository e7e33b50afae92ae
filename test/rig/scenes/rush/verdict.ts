/** Decides whether the rush was sold out and fair, from the orders that the cluster has. */
import type { RushPlan } from './crowd.js';

export interface Outcome {
  /** The orders of the train in any state. */
  readonly orders: readonly {
    readonly buyer: string;
    readonly orderId: string;
    readonly isScript: boolean;
    /** Undefined if the buyer never learned it. */
    readonly place: number | undefined;
    /** The seats of the sold tickets. */
    readonly seats: readonly string[];
  }[];
  /** The number of scripts that joined in time for the lottery. */
  readonly earlyScripts: number;
  /** The number of places in the lottery. */
  readonly drawn: number;
  /** The last admitted place when the train was first full, and at the end. */
  readonly admittedWhenFull: number;
  readonly admitted: number;
}

/** The keys of the scripts' attempts to bypass the queue begin with this text. */
export const BYPASS = 'bypass';
/** A fair lottery exceeds `lotteryBound` with at most this probability. */
const FALSE_ALARM = 1e-6;

/** Returns the smallest k for which a binomially distributed count exceeds k with a probability of at most `tail`. */
export function binomialBound(trials: number, chance: number, tail: number): number {
  if (chance >= 1) return trials;
  // The terms are computed as logarithms, because the first ones underflow for thousands of trials.
  let logTerm = trials * Math.log1p(-chance);
  let sum = Math.exp(logTerm);
  let k = 0;
  for (; k < trials && 1 - sum > tail; k += 1) {
    logTerm += Math.log((chance * (trials - k)) / ((1 - chance) * (k + 1)));
    sum += Math.exp(logTerm);
  }
  return k;
}

/**
 * Returns the most seats that the scripts can win in a fair lottery. Each has an independent place from 1 to `drawn`, and could at best
 * win if it was admitted before the train was full, or take a seat that a person gave back. A script that missed the lottery has its
 * place by arrival. The speed of the machine thus changes the bound, but not the probability of a false alarm.
 */
function lotteryBound({ earlyScripts, drawn, admittedWhenFull, orders }: Outcome): number {
  const returned = orders.filter(({ seats }) => seats.length === 0).length;
  const late = orders.filter(({ isScript, place = 0 }) => isScript && place > drawn).length;
  return binomialBound(earlyScripts, admittedWhenFull / drawn, FALSE_ALARM) + returned + late;
}

export function judge({ seats, scriptShareMax = 1 }: RushPlan, outcome: Outcome) {
  const { orders, admitted } = outcome;
  const sold = orders.flatMap((order) => order.seats);
  const winners = orders.filter((order) => order.seats.length > 0);
  const scriptSeats = winners.filter(({ isScript }) => isScript).flatMap((order) => order.seats).length;
  const bound = lotteryBound(outcome);
  const wrong: string[] = [];
  if (sold.length !== seats) wrong.push(`${sold.length} of ${seats} seats are sold`);
  if (new Set(sold).size !== sold.length) wrong.push('a seat is sold twice');
  if (new Set(winners.map(({ buyer }) => buyer)).size !== winners.length)
    wrong.push('a buyer has two orders');
  for (const { buyer, orderId, place = Number.POSITIVE_INFINITY } of orders)
    if (orderId.startsWith(BYPASS) || place > admitted)
      wrong.push(`${buyer} bypassed the queue with the order ${orderId}`);
  if (scriptSeats > bound) wrong.push(`the scripts won ${scriptSeats} seats, and may win ${bound}`);
  return { sold: sold.length, scriptSeats, bound, wrong, isShareMet: scriptSeats <= scriptShareMax * seats };
}
