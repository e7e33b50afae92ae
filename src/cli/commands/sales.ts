/** `railkv sales`: shows or sets the sales mode, which decides whether orders need payment and whether buyers are notified. */
import { Argument, type Command } from '@commander-js/extra-typings';
import { tryServices } from '../../health/processes/outbox.js';
import { SALES_MODES, type SalesMode, salesToWire } from '../../proto/placement-names.js';
import { agencyOf } from '../../rules/orders/sellers.js';
import { lineNamed } from '../../rules/trains/named-lines.js';
import { trustOption } from '../../text/trust-command.js';
import { UsageError } from '../../text/usage-error.js';
import { addExamples, type Cli } from '../cli.js';
import type { Invocation, Result } from '../invocation.js';
import { clusterOptions } from '../options.js';

const LINES_SHOWN = 10;

const MEANING: Readonly<Record<SalesMode, string>> = {
  open: 'lines without fares sell without a payment, and those buyers are not notified',
  notify: 'lines without fares sell without a payment, and every buyer is notified',
  paid: 'buyers must order through the order service and pay on every line, and are notified',
};

export function addSales(parent: Command, cli: Cli): void {
  const command = parent
    .command('sales')
    .description(
      'Show or set the sales mode, the lines with fares, and the agencies that may sell without a payment.',
    )
    .addArgument(new Argument('[mode]', 'the new sales mode').choices(SALES_MODES))
    .option(
      '--forget-fares <line>',
      'record that a line no longer has fares, so that its seats are sold without a price',
    )
    .option(
      '--trusted-agencies <name...>',
      'let only these agencies sell without a payment, which replaces the list',
    )
    .option('--no-trusted-agencies', 'let no agency sell without a payment');
  addExamples(
    command,
    [
      'railkv sales',
      'railkv sales notify',
      'railkv sales paid',
      'railkv sales --no-trusted-agencies',
      'railkv sales --trusted-agencies north south',
      'railkv sales --forget-fares huning',
    ],
    `${SALES_MODES.map((mode) => `  ${mode.padEnd(6)}  ${MEANING[mode]}`).join('\n')}

In every mode, a line with fares sells only at its price, and a buyer who pays is notified. The exception is a sale with --no-price,
which needs the role seller, service or operator, or a trusted agency. An order service records the lines that its fares cover. Before
you use --forget-fares, remove the line's fares from the files, because the service would record them again.

The modes notify and paid need running services (see railkv services --help). Existing orders are not changed.
No agency is trusted until you list it.`,
  );
  clusterOptions(command).action((mode, { forgetFares, trustedAgencies: trusted }) =>
    cli.run(command, (mode ?? forgetFares ?? trusted) === undefined ? 'reads' : 'changes', (invocation) =>
      run(invocation, mode, forgetFares, trusted === false ? [] : trusted),
    ),
  );
}

/** `--trusted-agencies` takes every following word, so a mode after it would leave the mode unchanged. */
function refuseModeAsAgency(names: readonly string[]): void {
  const mode = SALES_MODES.find((input) => names.includes(input));
  if (mode !== undefined)
    throw new UsageError(
      `--trusted-agencies lists "${mode}", which is a sales mode`,
      `put the mode first, also if an agency has that name: railkv sales ${mode} ${trustOption(names.filter((name) => name !== mode))}`,
    );
}

/** Returns a warning for a name that is valid, but probably a mistake. */
function nameWarning(name: string): string {
  const advice = name.includes(',')
    ? 'separate several names with spaces'
    : agencyOf(name) && 'name an agency without its role';
  return advice ? `warning: the list trusts one agency whose whole name is "${name}": ${advice}\n` : '';
}

async function run(
  invocation: Invocation,
  wanted: SalesMode | undefined,
  lineToForget: string | undefined,
  trusted: readonly string[] | undefined,
): Promise<Result> {
  if (wanted === undefined && trusted !== undefined) refuseModeAsAgency(trusted);
  const client = await invocation.client();
  const lines = await client.tickets.lines(invocation.call);
  const forget = lineToForget === undefined ? undefined : lineNamed(lines, lineToForget).line;
  // The list comes first, so that an agency cannot buy between the change of the mode and that of the list.
  if (trusted !== undefined) await client.operations.trustAgencies(trusted, invocation.call);
  if (forget !== undefined) await client.tickets.recordFares({ forget: [forget] }, invocation.call);
  const withFares = lines.flatMap(({ line, fares }) =>
    fares === undefined || line === forget ? [] : [line],
  );
  const cluster = await client.cluster.describe(invocation.call);
  const { sales: before, services, clusterId } = cluster;
  const agencies = trusted ?? cluster.trustedAgencies;
  const changed = wanted !== undefined && wanted !== before;
  if (changed) await client.operations.setSettings({ sales: salesToWire(wanted) }, invocation.call);
  const sales = wanted ?? before;
  const done = changed
    ? `${invocation.colours.green('done')} `
    : wanted === undefined || trusted !== undefined
      ? ''
      : 'nothing to do: ';
  const where = services.length === 0 ? '' : `order services: ${services.join(', ')}\n`;
  const more = withFares.length > LINES_SHOWN ? ` and ${withFares.length - LINES_SHOWN} more` : '';
  const priced =
    withFares.length === 0 ? '' : `lines with fares: ${withFares.slice(0, LINES_SHOWN).join(', ')}${more}\n`;
  const forgotten =
    forget === undefined ? '' : `${invocation.colours.green('done')} line ${forget} has no fares\n`;
  const trust =
    agencies !== undefined || sales === 'paid' || withFares.length > 0
      ? `${trusted ? `${invocation.colours.green('done')} ` : ''}agencies that may sell without a payment: ${agencies?.join(', ') || 'none'}\n`
      : '';
  return {
    human: `${forgotten}${done}the sales mode is ${invocation.colours.bold(sales)}: ${MEANING[sales]}\n${trust}${where}${priced}`,
    aside: (trusted ?? []).map(nameWarning).join(''),
    ...(sales === 'paid' &&
      services.length === 0 && {
        next: `buyers need an order service, and none is running. To start one with a test bank: ${tryServices(clusterId)}`,
      }),
    json: {
      sales,
      changed,
      services: [...services],
      linesWithFares: withFares,
      trustedAgencies: agencies ? [...agencies] : null,
    },
  };
}
