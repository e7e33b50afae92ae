/** `railkv sales`: shows or sets the sales mode, which decides whether orders need payment and whether buyers are notified. */
import { Argument, type Command } from 'commander';
import { tryServices } from '../../health/outbox.js';
import {
  SALES_MODE_INPUTS,
  SALES_MODES,
  type SalesMode,
  salesModeName,
  salesModeOf,
  salesToWire,
} from '../../proto/placement-names.js';
import { type Cli, examples } from '../cli.js';
import type { Invocation, Result } from '../invocation.js';
import { clusterOptions } from '../options.js';

const MEANING: Readonly<Record<SalesMode, string>> = {
  open: 'tickets are sold without payment, and buyers are not notified',
  told: 'order changes are recorded, and buyers are notified of them',
  paid: 'buyers must order through the order service and pay, and are notified',
};

export function addSales(parent: Command, cli: Cli): void {
  const command = parent
    .command('sales')
    .helpGroup('Cluster:')
    .description('Show or set the sales mode: whether orders need payment, and whether buyers are notified.')
    .addArgument(new Argument('[mode]', 'the new sales mode').choices(SALES_MODE_INPUTS));
  clusterOptions(command)
    .addHelpText(
      'after',
      examples(
        ['railkv sales', 'railkv sales notify', 'railkv sales paid'],
        `${SALES_MODES.map((mode) => `${salesModeName(mode).padEnd(6)}  ${MEANING[mode]}`).join('\n')}

"told" is an alias of "notify", and is the name of that mode in JSON output. The modes notify and paid need running services (see
railkv services --help). Existing orders are not changed. In every mode, callers whose certificate or token has the role seller,
service or operator may sell without a price.`,
      ),
    )
    .action((mode: (typeof SALES_MODE_INPUTS)[number] | undefined) =>
      cli.run(command, mode === undefined ? 'reads' : 'changes', (invocation) =>
        run(invocation, mode && salesModeOf(mode)),
      ),
    );
}

async function run(invocation: Invocation, wanted: SalesMode | undefined): Promise<Result> {
  const client = await invocation.client();
  const { sales: before, services, clusterId } = await client.cluster.describe(invocation.call);
  const changed = wanted !== undefined && wanted !== before;
  if (changed) await client.operations.setSettings({ sales: salesToWire(wanted) }, invocation.call);
  const sales = wanted ?? before;
  const done = changed
    ? `${invocation.colours.green('done')} `
    : wanted === undefined
      ? ''
      : 'nothing to do: ';
  const where = services.length === 0 ? '' : `order services: ${services.join(', ')}\n`;
  return {
    human: `${done}the sales mode is ${invocation.colours.bold(salesModeName(sales))}: ${MEANING[sales]}\n${where}`,
    ...(sales === 'paid' &&
      services.length === 0 && {
        next: `buyers need an order service, and none is running. To start one with a test bank: ${tryServices(clusterId)}`,
      }),
    json: { sales, changed, services: [...services] },
  };
}
