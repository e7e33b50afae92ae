/** The options of `npm run demo`. Each changes the scenes that it concerns, and the others ignore it. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { PROVIDER_NAMES } from '../../src/railway/config/payments-section.js';
import { mainOf } from '../cluster/node-processes.js';
import { count, positive, whole } from '../command-line.js';
import { targetsOption } from '../figures.js';
import { cacheOption } from './cluster/cache-option.js';

export interface Options {
  readonly nodes?: number;
  readonly ackQuorum?: number;
  readonly cache?: string;
  readonly unsynced?: true;
  /** The dist/ folder of an older release. */
  readonly from?: string;
  readonly keep?: true;
  readonly short?: true;
  readonly targets?: true;
  readonly rate?: number;
  readonly seats?: number;
  readonly pressure?: number;
  readonly buyers?: number;
  readonly seconds?: number;
  readonly kills?: number;
  readonly loseDisks?: true;
  readonly feed?: string;
  readonly lines?: number;
  readonly date?: string;
  readonly line?: readonly string[];
  readonly minutes?: number;
  readonly orders?: number;
  readonly atOnce?: number;
  readonly provider?: (typeof PROVIDER_NAMES)[number];
  readonly trouble?: number;
  readonly killsMax?: number;
  readonly apart?: true;
  readonly nats?: true;
  readonly lossSeconds?: number;
  readonly keys?: number;
}

function builtTree(path: string): string {
  if (existsSync(mainOf(resolve(path, 'dist')))) return resolve(path, 'dist');
  throw new InvalidArgumentError('It has to be a checkout in which npm ci has run.');
}

export const withOptions = (command: Command): Command =>
  command
    .optionsGroup('Options of all scenes:')
    .option('--nodes <n>', 'the number of nodes', count)
    .option('--ack-quorum <n>', 'the replicas that store a sale before it is acknowledged', count)
    .addOption(cacheOption())
    .option('--unsynced', 'a control: the nodes sync no write, so a power cut must fail the scene')
    .option('--rate <n>', 'buyers per second; in the rush, the most that the room admits', positive)
    .option('--short', 'a smaller form of paid-sale, bookings, recovery, storm and rush')
    .addOption(targetsOption())
    .option('--keep', 'keep the data, the logs and the history also if the scene passes')
    .optionsGroup('The sale of a hot train:')
    .option('--seats <n>', 'the seats of the hot train (default: 60)', count)
    .option('--pressure <n>', 'the buyers for each of its seats (default: 100)', count)
    .option('--buyers <n>', 'the buyers of the other trains (default: 2400)', whole)
    .option('--seconds <s>', 'the time over which they arrive (default: 20)', positive)
    .option('--kills <n>', 'the leaders that are killed in turn, at most 2 (default: 2)', count)
    .option('--lose-disks', 'finally delete all disks but one, which must have every acknowledged sale')
    .optionsGroup('Operations during a steady sale:')
    .option('--feed <path>', 'a GTFS feed, with --date (default: the sample timetable)')
    .option('--lines <n>', 'without --feed: generate a timetable; more than 64 lines share groups', count)
    .option('--date <YYYY-MM-DD>', 'the service date of the feed that is sold')
    .option('--line <id...>', 'only these lines of the feed')
    .option('--minutes <m>', 'the sale before and after the operation, together (default: 0.5)', positive)
    .optionsGroup('Paid orders:')
    .option(
      '--orders <n>',
      'the number of buyers (default: 300; 2000 with own payments; 5000 in the storm)',
      count,
    )
    .option('--at-once <n>', 'the buyers in flight (default: 32, or a hundredth of them)', count)
    .addOption(
      new Option('--provider <name>', 'Stripe and Alipay are local fakes behind their SDKs').choices(
        PROVIDER_NAMES,
      ),
    )
    .option('--trouble <percent>', 'the share of calls, cards and webhooks that fail at the bank', whole)
    .option('--kills-max <n>', 'stop killing after this many, because a late kill delays a refund', count)
    .option('--apart', 'run each service in a process of its own')
    .option('--nats', 'send messages through nats-server, which loses its data at each kill')
    .option(
      '--loss-seconds <n>',
      'the age of the oldest sale that the disaster may lose (default: 3)',
      positive,
    )
    .optionsGroup('Upgrades:')
    .option('--from <tree>', 'a checkout of an older release in which npm ci has run', builtTree)
    .option('--keys <n>', 'the plain keys that are written before the upgrade (default: 20000)', count);
