/** `railkv payments reconcile`: compares the provider's payments with the orders, and repairs the differences. */
import type { Command } from 'commander';
import type { PaymentDifference } from '../../../client/index.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { plural } from '../../../text/format.js';
import { type Cli, examples } from '../../cli.js';
import { confirm } from '../../confirm.js';
import { parseDurationFlag } from '../../dates.js';
import type { Invocation, Result } from '../../invocation.js';
import { aliasOption, clusterOptions } from '../../options.js';
import { renderTable } from '../../output/table.js';

const NOTES = `The payment service reconciles automatically every ten minutes, with one exception: a payment that has no order is refunded
only by this command. Such payments remain after a disaster recovery that lost sales. On a terminal, the command first shows what
it would do and asks for confirmation. In a script it does not ask.`;

const PROGRESS_EVERY_MS = 2_000;

interface ReconcileValues {
  readonly last?: string;
  readonly dryRun?: boolean;
  readonly yes?: true;
}

export function addReconcile(parent: Command, cli: Cli): void {
  const command = parent
    .command('reconcile')
    .description(
      "Compare the provider's payments with the orders, and repair the differences. Exit code 5 if any remain.",
    )
    .option('--last <duration>', 'only payments created or changed within this period, such as 48h')
    .option('--dry-run', 'report the differences and change nothing')
    .option('--yes', 'repair without asking for confirmation');
  clusterOptions(aliasOption(command, '--only-look', '--dry-run'))
    .addHelpText(
      'after',
      examples(['railkv payments reconcile --dry-run', 'railkv payments reconcile --last 48h'], NOTES),
    )
    .action((values: ReconcileValues) =>
      cli.run(command, values.dryRun === true ? 'reads' : 'changes', (invocation) =>
        reconcile(values, invocation),
      ),
    );
}

async function reconcile(
  { last, dryRun: onlyLook = false, yes }: ReconcileValues,
  invocation: Invocation,
): Promise<Result> {
  const sinceMs = last === undefined ? 0 : invocation.terminal.now() - parseDurationFlag(last);
  if (onlyLook || yes === true || !invocation.terminal.inIsTty || invocation.json)
    return shown(await compare({ sinceMs, onlyLook }, invocation), onlyLook, invocation);
  const found = await compare({ sinceMs, onlyLook: true }, invocation);
  const repairable = found.differences.filter(({ remedy }) => remedy !== undefined).length;
  if (repairable === 0) return shown(found, true, invocation);
  await confirm(
    invocation,
    `${tableOf(found.differences, invocation)}${plural(repairable, 'difference')} can be repaired`,
  );
  return shown(await compare({ sinceMs, onlyLook: false }, invocation), false, invocation);
}

interface Found {
  readonly payments: number;
  readonly differences: readonly PaymentDifference[];
}

async function compare(
  options: { readonly sinceMs: number; readonly onlyLook: boolean },
  { terminal, call, client: connected }: Invocation,
): Promise<Found> {
  const client = await connected();
  const differences: PaymentDifference[] = [];
  let payments = 0;
  let reportedMs = terminal.now();
  for await (const reconciled of client.payments.reconcile({ ...call, ...options })) {
    payments = reconciled.compared;
    differences.push(...reconciled.differences);
    if (terminal.now() - reportedMs < PROGRESS_EVERY_MS) continue;
    reportedMs = terminal.now();
    terminal.err(`reconcile: ${plural(payments, 'payment')} compared, ${differences.length} differ\n`);
  }
  return { payments, differences };
}

function tableOf(differences: readonly PaymentDifference[], { colours }: Invocation): string {
  if (differences.length === 0) return '';
  const hasRemedy = differences.some(({ remedy }) => remedy !== undefined);
  return renderTable(
    ['STATE', 'PAYMENT', 'ORDER', 'WHAT', ...(hasRemedy ? ['WOULD BE DONE'] : [])],
    differences.map(({ mended, payment, reference, what, remedy = '' }) => [
      mended ? colours.green('repaired') : colours.red('differs'),
      payment,
      reference,
      what,
      ...(hasRemedy ? [remedy] : []),
    ]),
    colours,
  );
}

function shown({ payments, differences }: Found, onlyLook: boolean, invocation: Invocation): Result {
  const left = differences.filter(({ mended }) => !mended).length;
  return {
    human: tableOf(differences, invocation),
    aside: `${plural(payments, 'payment')} compared: ${differences.length === 0 ? 'all match their orders' : `${differences.length - left} repaired, ${left} left`}\n`,
    ...(onlyLook &&
      differences.some(({ remedy }) => remedy !== undefined) && {
        next: 'apply the repairs: railkv payments reconcile',
      }),
    json: { compared: payments, differences: differences.map((difference) => ({ ...difference })) },
    exitCode: left === 0 ? EXIT.ok : EXIT.attention,
  };
}
