/** Runs one passenger's steps as CLI commands: prices, an order, its payment, the notification and the refund. */
import { EXIT } from '../../../src/proto/exit-codes.js';
import { railkv } from '../faults/command-line.js';
import { readReceived } from './received.js';
import type { Stage } from './stage.js';

const TRIP = ['--from', '北京南', '--to', '上海虹桥', '--date', 'tomorrow'];
/** How long to retry a command that gets no response, and how long to wait for a notification. */
const PATIENCE_MS = 300_000;

/** @param between Is called before each command. */
async function go(
  stage: Stage,
  who: string,
  say: (text: string) => void,
  between: () => Promise<void>,
): Promise<boolean> {
  const env = { RAILKV_CLUSTER: stage.nodes.seeds.join(','), RAILKV_CALLER: who };
  const type = async (...args: readonly string[]): Promise<string> => {
    await between();
    say(`$ railkv ${args.join(' ')}`);
    for (const deadline = Date.now() + PATIENCE_MS; ; ) {
      const { out, err, code } = await railkv(args, { cwd: stage.options.directory, env }).ended;
      say(`${out}${code === 0 ? '' : err}`.trimEnd());
      if (code === 0) return out;
      // Retry if the cluster was unavailable, as a person would. This happens on a busy machine, and the command had no effect.
      if (code !== EXIT.unavailable || Date.now() > deadline)
        throw new Error(`railkv ${args[0]} ended with ${code}`);
    }
  };
  await type('contact', '--email', `${who}@example.com`, '--language', 'en');
  await type('query', ...TRIP, '--train', 'G101');
  const held = await type('hold', '--train', 'G101', ...TRIP, '--class', 'second', '--passenger', who);
  const reference = /^order (\S+)$/m.exec(held)?.[1] ?? '';
  const link = /^to pay .* at (http:\/\/127\.0\.0\.1:\S+)$/m.exec(await type('pay', reference))?.[1];
  if (link !== undefined) {
    say("the passenger opens the link, and pays on the provider's page");
    await fetch(link, { method: 'POST', body: 'card=good', redirect: 'manual' });
  }
  if (!(await told(stage, reference, 1, say))) return false;
  await type('refund', reference, '--yes');
  if (!(await told(stage, reference, 3, say))) return false;
  return /money back/.test(await type('order', reference));
}

/** Waits until so many messages about an order have arrived. */
async function told(
  { receiving }: Stage,
  reference: string,
  messages: number,
  say: (text: string) => void,
): Promise<boolean> {
  const deadline = Date.now() + PATIENCE_MS;
  const arrived = () => {
    const all = readReceived(receiving.ledger).filter(({ id }) => id.startsWith(`${reference}#`));
    return [...new Set(all.map(({ id, subject }) => `${id}  ${subject ?? ''}`))];
  };
  while (arrived().length < messages && Date.now() < deadline)
    await new Promise((resolve) => setTimeout(resolve, 100));
  for (const each of arrived()) say(`received: ${each}`);
  return arrived().length >= messages;
}

export async function walk(stage: Stage, say: (text: string) => void): Promise<boolean> {
  say('\na passenger orders, pays, is told, and gives the ticket back\n');
  if (!(await go(stage, 'alice', say, async () => {}))) return false;
  say('\nthe same, with a service killed before each step\n');
  let steps = 0;
  const killOne = async (): Promise<void> => {
    const service = stage.services[steps % stage.services.length]!;
    steps += 1;
    await service.end();
    say(`kill -9 ${service.name}`);
    service.start();
    await service.untilReady();
  };
  if (!(await go(stage, 'bob', say, killOne))) return false;
  // A notification is recorded after it has arrived. If its service is killed in between, it is recorded after a redelivery.
  const deadline = Date.now() + PATIENCE_MS;
  while ((await stage.railkv.ledger.owed()).waiting > 0 && Date.now() < deadline)
    await new Promise((resolve) => setTimeout(resolve, 500));
  const { waiting, givenUp } = await stage.railkv.ledger.owed();
  say(`${waiting + givenUp} orders owe anything`);
  return waiting + givenUp === 0;
}
