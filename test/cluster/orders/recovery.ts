/**
 * The scene of a lost quorum. Two of five disks are lost after a split that the line's only survivor has missed. The operator follows
 * "Lost quorum" in docs/operations.md, while the services and the buyers' client keep running.
 */
import { RailkvError } from '../../../src/client/index.js';
import { OperatorCli } from '../upgrade/operator-cli.js';
import { publishConnections } from './booking-scene.js';
import { loseAfterSplit } from './missed-split.js';
import { audit, buy, type Receipt } from './restored-sale.js';
import type { Stage } from './stage.js';

/** One buyer for each train of the line, so that a round sells on both sides of the split. */
const BUYERS_A_ROUND = 6;
const PLAN = 'recovery-plan-1.json';

export async function recoverFromMissedSplit(stage: Stage, say: (text: string) => void): Promise<boolean> {
  const { nodes, railkv: client } = stage;
  const cli = new OperatorCli(stage);
  const railkv = async (...args: string[]): Promise<void> =>
    say(`$ railkv ${args.join(' ')}\n${(await cli.done(...args)).trimEnd()}`);
  const receipts: Receipt[] = [];
  let begun = 0;
  const sell = async (): Promise<void> =>
    void (await Promise.all(Array.from({ length: BUYERS_A_ROUND }, () => buy(client, begun++, receipts))));

  await publishConnections(stage);
  await sell();
  let atMs = 0;
  const meanwhile = (): Promise<void> => {
    atMs = Date.now();
    return sell();
  };
  const lost = await loseAfterSplit(stage, cli, { line: 'north', train: 'A3', meanwhile });
  await cli.done('maintenance', 'off');
  say(`the disks of ${lost.join(' and ')} are lost after ${receipts.length} orders`);
  say(`$ railkv status\n${(await cli.run('status')).out.split('\n\n')[0]}`);
  await railkv('recover', 'plan', '--lost', lost.join());
  await railkv('recover', 'apply', PLAN, '--yes');
  await railkv('recover', 'verify', PLAN);
  for (let train = 0; train < BUYERS_A_ROUND; train += 1) {
    const early = await buy(client, begun++, receipts).catch((error: unknown) => error);
    if (!(early instanceof RailkvError && early.reason === 'SALE_CLOSED'))
      throw new Error(`an order before the reconciliation was not refused: ${String(early)}`);
    if (train === 0) say(`before the reconciliation, ${early.message}`);
  }
  await railkv('payments', 'reconcile');
  await sell();

  await cli.replace(lost, ['n6', 'n7']);
  say(`${nodes.nodes.map(({ id }) => id).join(', ')} are healthy, and every group has its replicas again`);
  await sell();
  return await audit(
    stage,
    client,
    receipts,
    { event: 'the split', atMs, lossSeconds: 0, isExact: false },
    say,
  );
}
