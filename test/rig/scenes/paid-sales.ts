/** Hundreds or thousands of buyers order, pay and are notified, while every process is killed in turn and the bank has faults. */
import { setTimeout as sleep } from 'node:timers/promises';
import { trainKey } from '../../../src/proto/keys.js';
import { eventually } from '../../eventually.js';
import { auditOrders } from '../checks/orders.js';
import { ALL_SERVICES, type ClusterPlan } from '../cluster/cluster.js';
import {
  CONNECTION_FARES,
  FIRST_LEGS,
  journeyOf,
  ofAllKinds,
  publishConnections,
} from '../load/connections.js';
import { paidOrders } from '../load/paid-orders.js';
import type { Options } from '../options.js';
import type { Scene, Stage, Step } from '../stage.js';
import { whileExporting } from '../steps/order-export.js';
import { settle } from '../steps/settle.js';

/** This many orders fit into one day of the sample timetable without selling out any class. */
const ORDERS_A_DAY = 1_500;
const DOWN_MS = 500;
/** All processes are up for this long between two kills, or for a millisecond per order, because a start takes seconds. */
const UP_MS_MIN = 1_500;
/** The trains at which the lines are split. The highest comes first, so that the first group of its line has each of them. */
const SPLITS = [
  ['W', 3],
  ['C', 0],
  ['A', 3],
  ['B', 3],
] as const;

export const daysFor = ({ orders = 0 }: Options): number => Math.max(2, Math.ceil(orders / ORDERS_A_DAY));

function troubled({ apart }: Options): ClusterPlan {
  const each = apart ? ALL_SERVICES.split(',') : [ALL_SERVICES];
  // With a minute to pay, unpaid orders expire during the scene.
  return {
    services: [...each, ...each],
    trouble: 30,
    rules: 'timeToPay: [{ before: 0m, time: 1m }]\nchangeFee: 2%\n',
  };
}

const fatesOf = ({ options }: Stage) => (options.short ? 'quick' : 'all');

/** Kills one process after another, until each has been killed once and all buyers are served. */
const killInTurn: Step = async (stage) => {
  const { load } = stage;
  const { targets } = stage.cluster;
  const { buyersMin = 0 } = load.plan;
  for (let kills = 0; kills < (stage.options.killsMax ?? Infinity); kills += 1) {
    if (kills >= targets.length && load.served >= buyersMin) return;
    const target = targets[kills % targets.length]!;
    const inFlight = await load.untilInFlight();
    await target.kill();
    stage.say(`kill -9 ${target.name}: ${inFlight} buyers in flight, ${load.served} served`);
    await sleep(DOWN_MS);
    await target.start();
    await sleep(Math.max(UP_MS_MIN, buyersMin));
  }
};

/** Splits the groups at even steps of the sale. A split is retried, because it is refused while a node is down. */
const splitAtEvenSteps: Step = async (stage) => {
  const { railkv } = stage.cluster;
  const lines = await eventually('the lines', () => railkv.tickets.lines());
  for (const [at, [letter, number]] of SPLITS.entries()) {
    await stage.load.untilServed((at + 1) / (SPLITS.length + 2));
    const { line, train } = journeyOf(letter, number).trip.run;
    const { group } = lines.find((each) => each.line === line)!;
    const split = { kind: 'split', key: trainKey(line, train) } as const;
    await eventually(`the split at ${train}`, () => railkv.cluster.changeGroup(group, split), 500);
    stage.say(`split line ${line} at train ${train}: ${stage.load.served} served`);
  }
};

const finish: readonly Step[] = [
  (stage) => stage.endLoads(),
  (stage) => settle(stage, fatesOf(stage) === 'all'),
];
const checks: readonly Step[] = [(stage) => auditOrders(stage, { withReports: true })];

export const PAID_SALES: readonly Scene[] = [
  {
    name: 'paid-sale',
    summary: 'paid orders and their export, while every process is killed in turn and the bank has faults',
    cluster: (options) => ({ ...troubled(options), days: daysFor(options) }),
    load: (stage) => paidOrders(stage, { fates: fatesOf(stage) }),
    steps: [whileExporting(killInTurn, ...finish)],
    checks,
  },
  {
    name: 'bookings',
    summary: 'the same with itineraries, ticket changes and waiters, while the groups also split',
    cluster: (options) => ({ ...troubled(options), fares: CONNECTION_FARES }),
    load: async (stage) => {
      await publishConnections(stage);
      return paidOrders(stage, { fates: fatesOf(stage), journeys: FIRST_LEGS, vary: ofAllKinds });
    },
    steps: [(stage) => Promise.all([killInTurn(stage), splitAtEvenSteps(stage)]), ...finish],
    checks,
  },
];
