/**
 * `npm run demo -- rush`: people and scripts compete for the seats of one train through a waiting room, while a gateway and a leader are
 * killed. Exits with 0 only if all seats are sold once, the money agrees, and the scripts win little more than their share.
 */
import { count, developmentCommand } from '../../command-line.js';
import { playOn } from '../orders/play-on.js';
import type { RushPlan } from './crowd.js';
import { rush } from './rush.js';

const FULL: RushPlan = { buyers: 20_000, seats: 1_000, lateMs: 10_000, scriptShareMax: 0.15 };
/** With so few seats, chance alone often gives the scripts more than 15 %, so only the lottery's own bound applies. */
const SHORT: RushPlan = { buyers: 1_000, seats: 150, lateMs: 3_000 };
const ALL = 'orders,payments,notifications';

const flags = developmentCommand('demo rush')
  .description(
    `${FULL.buyers} buyers, a tenth of them scripts, compete through two gateways for ${FULL.seats} seats on a secure cluster. ` +
      'A gateway and a leader are killed with kill -9. The exit code is 1 if a seat or a cent is wrong, or the scripts win too much.',
  )
  .option('--short', `only ${SHORT.buyers} buyers and ${SHORT.seats} seats`)
  .option('--rate <n>', "the most buyers that the room admits per second (default: a room's default)", count)
  .option('--keep', 'keep the data and the logs')
  .parse()
  .opts<{ readonly short?: true; readonly rate?: number; readonly keep?: true }>();

const say = (text: string): void => {
  process.stdout.write(`${text}\n`);
};

const plan = { ...(flags.short ? SHORT : FULL), ...(flags.rate && { rateMax: flags.rate }) };
const options = {
  services: [ALL, ALL],
  trouble: 0,
  queue: false,
  days: 0,
  secure: true,
  keep: flags.keep === true,
};
const good = await playOn('rush', options, (stage) => rush(stage, plan, say), say);
say(good ? 'demo: passed' : 'demo: FAILED');
process.exit(good ? 0 : 1); // Thousands of buyers are still waiting for their turn.
