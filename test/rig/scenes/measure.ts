/** Measures how many orders per second are paid and notified end to end. Each follows a passenger's steps: contact, order, payment, tickets. */
import { rmSync } from 'node:fs';
import { cpuUsOf } from '../../../bench/load/process-usage.js';
import { eventually } from '../../eventually.js';
import { ALL_SERVICES } from '../cluster/cluster.js';
import { type Received, readReceived } from '../cluster/received.js';
import { percentile } from '../figures/timeline.js';
import { CONNECTION_FARES, FIRST_LEGS, journeyOf, publishConnections } from '../load/connections.js';
import { type PaidOrders, paidOrders } from '../load/paid-orders.js';
import type { PaidOrder } from '../load/plan.js';
import type { Scene, Stage, Step } from '../stage.js';
import { settle } from '../steps/settle.js';
import { daysFor } from './paid-sales.js';

const ascending = (numbers: number[]): number[] => numbers.sort((a, b) => a - b);

/** Serves the buyers, and waits for the message about each leg. The rate leaves out the first and last 10 %, because fewer buyers are in flight then. */
async function sell(
  stage: Stage,
  orders: Omit<PaidOrders, 'fates'>,
  legs = 1,
): Promise<{ sold: Received[]; perSecond: number }> {
  const { ledger } = stage.cluster.receiving;
  rmSync(ledger, { force: true });
  const { length } = await stage.serve(await paidOrders(stage, { fates: 'plain', ...orders }));
  const sold = await eventually(`messages about ${length * legs} sales`, () => {
    const found = readReceived(ledger).filter(({ kind }) => kind === 'sold');
    return found.length >= length * legs && found;
  });
  const times = ascending(sold.map(({ atMs }) => atMs));
  return { sold, perSecond: (800 * times.length) / (percentile(times, 0.9) - percentile(times, 0.1)) / legs };
}

const cpuMs = ({ cluster: { nodes, services } }: Stage): number[] =>
  [[...nodes.running.values()], services].map((processes) =>
    cpuUsOf(processes.map(({ pid }) => pid)).reduce((sum, us) => sum + us / 1_000, 0),
  );

const measureOrders: Step = async (stage) => {
  const once = async (name: string, rate: number | undefined): Promise<number> => {
    const before = cpuMs(stage);
    const { sold, perSecond } = await sell(stage, { name, rate });
    await settle(stage);
    const delays = ascending(sold.map(({ atMs, changedMs = atMs }) => atMs - changedMs));
    stage.say(
      `${sold.length} orders paid and notified, ${perSecond.toFixed(1)} a second; the message came ${percentile(delays, 0.5)} ms after the sale (median), ${percentile(delays, 0.99)} ms (99th percentile)`,
    );
    const each = cpuMs(stage).map((ms, at) => ((ms - before[at]!) / sold.length).toFixed(1));
    stage.say(`CPU per order: ${each[0]} ms of all nodes, ${each[1]} ms of the services`);
    return perSecond;
  };
  const most = await once('fast', stage.options.rate);
  stage.say('at half that rate:');
  await once('half', most / 2);
};

/** The rounds alternate, and follow a warm-up. */
const compareItineraries: Step = async (stage) => {
  const rateOf = async (legs: number, round: number): Promise<number> => {
    const vary = (wish: PaidOrder, at: number): PaidOrder => ({
      ...wish,
      passengers: 1,
      ...(legs === 2 && { onward: [journeyOf('B', at, wish.journey.class)] }),
    });
    return (await sell(stage, { name: `legs-${legs}-${round}`, journeys: FIRST_LEGS, vary }, legs)).perSecond;
  };
  await rateOf(2, 0);
  for (const round of [1, 2, 3]) {
    const [single, linked] = [await rateOf(1, round), await rateOf(2, round)];
    stage.say(
      `paid and notified per second: ${single.toFixed(1)} single orders, ${linked.toFixed(1)} itineraries of two legs; ratio ${(linked / single).toFixed(2)}`,
    );
  }
};

export const MEASUREMENTS: readonly Scene[] = [
  {
    name: 'measure',
    summary: 'a benchmark: orders paid and notified per second, and the delay of a message at half that rate',
    cluster: (options) => ({ services: [ALL_SERVICES, ALL_SERVICES], days: daysFor(options) }),
    steps: [measureOrders],
    checks: [],
  },
  {
    name: 'measure-itineraries',
    summary: 'a benchmark: paid itineraries of two legs, compared with single orders',
    cluster: { services: [ALL_SERVICES, ALL_SERVICES], fares: CONNECTION_FARES },
    steps: [publishConnections, compareItineraries],
    checks: [],
  },
];
