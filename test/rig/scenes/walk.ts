/** Runs one passenger's steps as CLI commands: prices, an order, its payment, the notification and the refund. */
import { EXIT } from '../../../src/proto/exit-codes.js';
import { railkv } from '../../cluster/faults/command-line.js';
import { eventually } from '../../eventually.js';
import { auditOrders } from '../checks/orders.js';
import { ALL_SERVICES } from '../cluster/cluster.js';
import { readReceived } from '../cluster/received.js';
import type { Scene, Stage, Step } from '../stage.js';
import { untilNothingIsPending } from '../steps/settle.js';

const TRIP = ['--from', '北京南', '--to', '上海虹桥', '--date', 'tomorrow'];
/** How long to retry a command that gets no response, and how long to wait for a notification. */
const PATIENCE_MS = 300_000;

/** @param between Is called before each command. */
async function walk(stage: Stage, who: string, between = async (): Promise<void> => {}): Promise<void> {
  const env = { RAILKV_CLUSTER: stage.cluster.nodes.seeds.join(','), RAILKV_CALLER: who };
  const type = async (...args: readonly string[]): Promise<string> => {
    await between();
    stage.say(`$ railkv ${args.join(' ')}`);
    for (const deadline = Date.now() + PATIENCE_MS; ;) {
      const { out, err, code } = await railkv(args, { cwd: stage.directory, env }).ended;
      stage.say(`${out}${code === 0 ? '' : err}`.trimEnd());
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
    stage.say("the passenger opens the link, and pays on the provider's page");
    await fetch(link, { method: 'POST', body: 'card=good', redirect: 'manual' });
  }
  await untilNotified(stage, reference, 1);
  await type('refund', reference, '--yes');
  await untilNotified(stage, reference, 3);
  stage.check('the order shows the refund', /money back/.test(await type('order', reference)));
}

/** Waits until this many messages about an order have arrived. */
async function untilNotified(stage: Stage, reference: string, messages: number): Promise<void> {
  const read = (): string[] | false => {
    const all = readReceived(stage.cluster.receiving.ledger).filter(({ id }) =>
      id.startsWith(`${reference}#`),
    );
    const arrived = [...new Set(all.map(({ id, subject }) => `${id}  ${subject ?? ''}`))];
    return arrived.length >= messages && arrived;
  };
  for (const each of await eventually(`${messages} messages`, read, 100, PATIENCE_MS))
    stage.say(`received: ${each}`);
}

const walkUnderKills: Step = (stage) => {
  const targets = stage.cluster.targets.filter(({ name }) => name.startsWith('services'));
  let kills = 0;
  return walk(stage, 'bob', async () => {
    const service = targets[kills++ % targets.length]!;
    await service.kill();
    stage.say(`kill -9 ${service.name}`);
    await service.start();
  });
};

export const WALK: Scene = {
  name: 'walk',
  summary:
    'one passenger orders, pays and refunds with the CLI; then the same with a service killed before each step',
  cluster: { services: ALL_SERVICES.split(','), days: 2 },
  steps: [(stage) => walk(stage, 'alice'), walkUnderKills, untilNothingIsPending],
  checks: [(stage) => auditOrders(stage)],
};
