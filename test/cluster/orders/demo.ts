/**
 * `npm run demo -- orders`: shows one passenger's order from start to end, then the same with each service killed in between.
 * Then hundreds of passengers order while every process is killed in turn. Exits with 0 only if a separate audit finds nothing.
 */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Option } from 'commander';
import { PROVIDER_NAMES } from '../../../src/railway/config/payments-section.js';
import { count, developmentCommand, positive, whole } from '../../command-line.js';
import { cacheOption } from '../cache-option.js';
import {
  bookingFares,
  FIRST_LEGS,
  measureItineraries,
  ofAllKinds,
  publishConnections,
  splitDuring,
} from './booking-scene.js';
import { disaster } from './disaster.js';
import { restoreImages } from './images.js';
import { measure } from './measure.js';
import { OrderExport } from './order-export.js';
import { playOn } from './play-on.js';
import { recoverFromMissedSplit } from './recovery.js';
import { Sale, targetsOf } from './sale.js';
import type { NewStageOptions, Stage } from './stage.js';
import { walk } from './walk.js';

const SCENES = [
  'walk',
  'sale',
  'bookings',
  'disaster',
  'images',
  'recovery',
  'measure',
  'measure-itineraries',
] as const;

interface Flags {
  readonly killsMax?: number;
  readonly scene?: (typeof SCENES)[number];
  readonly provider: (typeof PROVIDER_NAMES)[number];
  readonly orders: number;
  readonly atOnce?: number;
  readonly trouble: number;
  readonly lossSeconds: number;
  readonly rate?: number;
  readonly apart?: true;
  readonly nats?: true;
  readonly short?: true;
  readonly cache?: string;
  readonly keep?: true;
}

const flags = developmentCommand('demo orders')
  .description(
    'Passengers order, pay and are told, through real processes: nodes, two instances of each service, a bank, a mail server and a webhook. ' +
      'Each is killed in turn with kill -9. Exit code 1 when a cent, a seat or a message is wrong in the end.',
  )
  .addOption(new Option('--scene <name>', 'only this one; by default walk and sale').choices(SCENES))
  .addOption(
    new Option(
      '--provider <name>',
      'the payment provider; Stripe and Alipay are fakes on this machine, called through their SDKs',
    )
      .choices(PROVIDER_NAMES)
      .default('sandbox'),
  )
  .option('--orders <n>', 'passengers of the sale', count, 300)
  .option('--at-once <n>', 'of them on their way (default: 32, and of many a hundredth)', count)
  .option('--trouble <percent>', 'how many calls, cards and webhooks go wrong at the bank', whole, 30)
  .option(
    '--rate <n>',
    'of the measurement: passengers a second (default: as fast as they are served)',
    positive,
  )
  .option(
    '--kills-max <n>',
    'stop killing after this many, because a refund that a late kill interrupts takes up to two minutes',
    count,
  )
  .option(
    '--loss-seconds <n>',
    'of the disaster, which needs SeaweedFS (weed): the age of the oldest sale that may be lost',
    positive,
    3,
  )
  .option('--apart', 'a process for each service, where the sale otherwise has two with all of them')
  .option(
    '--nats',
    'messages go through a NATS server, which loses its data at each kill; install nats-server',
  )
  .option('--short', 'leaves out what takes more than a minute by itself: forgotten orders, late money')
  .addOption(cacheOption())
  .option('--keep', 'keeps data and logs')
  .parse()
  .opts<Flags>();
/** The default concurrency is high, because a passenger spends most of the time waiting for a slow or unresponsive bank. */
const values = { ...flags, atOnce: flags.atOnce ?? Math.max(32, Math.ceil(flags.orders / 100)) };

const say = (text: string): void => {
  process.stdout.write(`${text}\n`);
};

const DAYS_MIN = 2;
/** This many orders fit into one day of the sample timetable without selling out any class. */
const ORDERS_A_DAY = 1_500;

const ALL = 'orders,payments,notifications';
const EACH = ['orders', 'payments', 'notifications'];

function on(
  name: string,
  options: Omit<NewStageOptions, 'directory' | 'queue' | 'days'>,
  play: (stage: Stage) => Promise<boolean>,
): Promise<boolean> {
  const days = options.fares ? 0 : Math.max(DAYS_MIN, Math.ceil(values.orders / ORDERS_A_DAY));
  const { provider, cache } = values;
  const common = { queue: values.nats === true, keep: values.keep === true, days, provider, cache };
  return playOn(name, { ...common, ...options }, play, say);
}

/** Writes a rules file that shortens the time to pay from half an hour to a minute, so that unpaid orders expire during the demo. */
function quickRules(): string {
  const path = join(mkdtempSync(join(tmpdir(), 'railkv-rules-')), 'rules.yaml');
  writeFileSync(path, 'timeToPay: [{ before: 0m, time: 1m }]\nchangeFee: 2%\n');
  return path;
}

async function sell(stage: Stage): Promise<boolean> {
  const fates = values.short ? 'quick' : 'all';
  const isLinked = values.scene === 'bookings';
  if (isLinked) await publishConnections(stage);
  const sale = new Sale(stage, {
    ...values,
    kills: true,
    fates,
    say,
    ...(isLinked && { journeys: FIRST_LEGS, vary: ofAllKinds }),
  });
  const processes = targetsOf(stage).length;
  say(
    `${values.orders} passengers, ${values.atOnce} at a time; ${processes} processes are killed in turn; ${values.trouble} of 100 calls and cards go wrong at the bank`,
  );
  // The export's check splits lines, which the scene of linked orders does itself.
  const exported = isLinked ? undefined : new OrderExport(stage, say);
  const [elapsedMs] = await Promise.all([
    exported?.during(() => sale.run()) ?? sale.run(),
    isLinked && splitDuring(stage, sale, values.orders, say),
  ]);
  say(
    `${sale.served} passengers served in ${(elapsedMs / 1_000).toFixed(1)} s, over ${sale.killed.length} kills`,
  );
  const left = await sale.settle();
  if (left !== undefined) say(`FAILED: ${left}`);
  const good = (await sale.audit({ withReports: true })) && (await exported?.audit()) !== false;
  if (sale.killed.every((inFlight) => inFlight === 0)) {
    say('FAILED: nobody was on the way at any kill, so it proved nothing; take more passengers');
    return false;
  }
  return good && left === undefined;
}

const { scene, trouble } = values;
let good = true;
if (scene === 'measure')
  good = await on('measure', { services: [ALL, ALL], trouble: 0 }, (stage) => measure(stage, values, say));
if (scene === 'measure-itineraries')
  good = await on('measure', { services: [ALL, ALL], trouble: 0, fares: bookingFares() }, (stage) =>
    measureItineraries(stage, values, say),
  );
if (scene === 'disaster')
  good = await on('disaster', { services: [ALL, ALL], trouble: 0, fares: bookingFares() }, (stage) =>
    disaster(stage, values, say),
  );
if (scene === 'images')
  good = await on('images', { nodes: 5, services: [ALL, ALL], trouble: 0, fares: bookingFares() }, (stage) =>
    restoreImages(stage, values, say),
  );
if (scene === 'recovery')
  good = await on(
    'recovery',
    { nodes: 5, services: [ALL, ALL], trouble: 0, fares: bookingFares() },
    (stage) => recoverFromMissedSplit(stage, say),
  );
if (scene === undefined || scene === 'walk')
  good = await on('walk', { services: EACH, trouble: 0 }, (stage) => walk(stage, say));
if (good && (scene === undefined || scene === 'sale' || scene === 'bookings')) {
  const services = values.apart ? [...EACH, ...EACH] : [ALL, ALL];
  good = await on(
    'orders',
    { services, trouble, rules: quickRules(), ...(scene === 'bookings' && { fares: bookingFares() }) },
    sell,
  );
}
say(good ? 'demo: passed' : 'demo: FAILED');
process.exit(good ? 0 : 1); // child processes exit with this one, even after a failed start
