/** Tests that an operator sees a link whose second group has been unreachable for long. */
import { expect, it, onTestFinished } from 'vitest';
import { runCli } from '../../src/cli/program.js';
import { FakeTerminal, runWith } from '../../src/cli/testing/fakes.js';
import { RIGS } from '../../src/railway/services/payments/testing/fakes/provider-rigs.js';
import { MINUTE_MS, World } from './linked-sale.js';

it('railkv status and railkv payments report an old pending link', async () => {
  const world = await World.open(...RIGS[0]!);
  onTestFinished(() => world.close());
  const { cluster, store, bank, clock } = world;
  const sale = await world.sale();
  await cluster.finish(sale.book());
  const payment = await cluster.finish(sale.begin());
  sale.down = 'b';
  await cluster.finish(bank.pay(payment, 'good'));
  await cluster.run(20 * MINUTE_MS);
  const output = async (command: string): Promise<string> => {
    // Load the command first, because virtual time does not wait for an import.
    await runWith([command, '--help']);
    const terminal = Object.assign(new FakeTerminal(), { time: clock.wallMs() });
    const connect = async () => ({ ...store, close: async () => {} });
    await cluster.finish(
      runCli([command], { terminal, connect, defaultCaller: () => 'tester', version: 'test', main: '' }),
    );
    return terminal.stdout + terminal.stderr;
  };
  expect(await output('payments')).toMatch(/\d\dm .*CNY 300.00 +link to settle +a\/G0\//);
  expect(await output('status')).toMatch(/links of 2 orders are still pending, the oldest for \d\dm/);
});
