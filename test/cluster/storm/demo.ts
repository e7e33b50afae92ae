/**
 * `npm run demo -- storm`: cancels and re-seats trains that carry thousands of paid orders, while the leader and the services are
 * killed. Exits with 0 only if the bank, the orders, the report and the messages agree to the cent.
 */
import { count, developmentCommand } from '../../command-line.js';
import { playOn } from '../orders/play-on.js';
import { storm } from './storm.js';

const ORDERS = 5_000;
const ORDERS_SHORT = 90;
const ALL = 'orders,payments,notifications';

const flags = developmentCommand('demo storm')
  .description(
    'Cancels and re-seats trains with paid orders, while the leader and the services are killed with kill -9. ' +
      'The exit code is 1 if a cent, a seat or a message is wrong in the end.',
  )
  .option('--orders <n>', `the number of paid orders (default: ${ORDERS})`, count)
  .option('--short', `only ${ORDERS_SHORT} orders`)
  .option('--keep', 'keep the data and the logs')
  .parse()
  .opts<{ readonly orders?: number; readonly short?: true; readonly keep?: true }>();

const say = (text: string): void => {
  process.stdout.write(`${text}\n`);
};

const orders = flags.orders ?? (flags.short ? ORDERS_SHORT : ORDERS);
const options = { services: [ALL, ALL], trouble: 0, queue: false, days: 1, keep: flags.keep === true };
const good = await playOn('storm', options, (stage) => storm(stage, orders, say), say);
say(good ? 'demo: passed' : 'demo: FAILED');
process.exit(good ? 0 : 1); // the processes that it started exit with it
