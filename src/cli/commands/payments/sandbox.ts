/** `railkv payments sandbox` runs a test bank that moves no real money. `railkv payments ledger` lists that bank's payments. */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { formatAmount } from '../../../client/currency.js';
import { writeNewFiles } from '../../../deploy/pki/secret-files.js';
import { parseAddress } from '../../../edge/address.js';
import { listenError } from '../../../edge/grpc/listener.js';
import { exitCodeOfSignal, listenForStop } from '../../../env/stop-signals.js';
import { onParentGone } from '../../../local-cluster/parent-pipe.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { tuneGarbageCollector } from '../../../server/main/garbage-collector.js';
import { realEnv } from '../../../server/main/real-env.js';
import { type Account, balanceOf } from '../../../services/payments/sandbox/book.js';
import { CARDS } from '../../../services/payments/sandbox/cards.js';
import { readLedgerFile } from '../../../services/payments/sandbox/main/ledger-file.js';
import { runBank } from '../../../services/payments/sandbox/main/run-bank.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { plural } from '../../../text/format.js';
import { isoIn } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { whyUnreadable } from '../../../text/why-unreadable.js';
import { type Cli, examples } from '../../cli.js';
import type { Invocation, Result } from '../../invocation.js';
import { aliasOption, outputOption, parseCount } from '../../options.js';
import { renderJson } from '../../output/json.js';
import { renderTable, right } from '../../output/table.js';

export const BANK_DIRECTORY = '.railkv/bank';
const SEED_MAX = 2 ** 32 - 1;

const CARD_NOTES = `Test cards:
${Object.entries(CARDS)
  .map(([name, { does }]) => `  ${name.padEnd(12)} ${does}\n`)
  .join('')}`;

interface SandboxValues {
  readonly directory: string;
  readonly listen: string;
  readonly secret?: string;
  readonly faultRate: string;
  readonly seed: string;
}

export function addSandbox(payments: Command, cli: Cli): void {
  const command = payments
    .command('sandbox')
    .description('Run a test bank that takes no real money, until it is stopped.')
    .option('--directory <dir>', "directory of the bank's ledger", BANK_DIRECTORY)
    .option('--listen <host:port>', 'listen address; port 0 picks a free port', '127.0.0.1:0')
    .option(
      '--secret <file>',
      'file with the secret that merchants authenticate with (default: secret in --directory, created if missing)',
    )
    .option('--fault-rate <percent>', 'the percentage of API calls, good cards and webhooks that fail', '0')
    .option('--seed <number>', 'random seed of the injected faults', '1');
  outputOption(aliasOption(command, '--trouble', '--fault-rate'))
    .addHelpText(
      'after',
      examples(['railkv payments sandbox', 'railkv payments sandbox --fault-rate 20 --seed 7'], CARD_NOTES),
    )
    .action((values: SandboxValues) =>
      cli.run(command, 'reads', (invocation) => serveBank(values, invocation)),
    );
}

async function serveBank(values: SandboxValues, { terminal, json }: Invocation): Promise<Result> {
  const { directory, listen } = values;
  const address = parseAddress(listen);
  if (address === undefined)
    throw new UsageError(`--listen ${listen} is not a valid address`, 'write it as 127.0.0.1:7600');
  const trouble = parseCount(values.faultRate, '--fault-rate', 0, 100) / 100;
  const seed = parseCount(values.seed, '--seed', 0, SEED_MAX);
  const secretFile = values.secret ?? join(directory, 'secret');
  const secret = bankSecret(secretFile, values.secret === undefined);
  tuneGarbageCollector();
  const signals = listenForStop();
  const bank = await runBank({ directory, ...address, secret, trouble, seed }, realEnv('info', 'bank')).catch(
    (error: NodeJS.ErrnoException) => {
      throw error.syscall === 'listen' ? listenError(listen, 'shops', error) : error;
    },
  );
  const facts = { address: bank.address, secretFile, directory };
  terminal.out(json ? renderJson(facts) : `sandbox bank  ${bank.address}  its secret is in ${secretFile}\n`);
  const parentGone = new Promise<void>((resolve) => onParentGone(resolve));
  void signals.insisted.then((signal) => process.exit(exitCodeOfSignal(signal)));
  await Promise.race([signals.asked, parentGone]);
  await bank.stop();
  signals.release();
  return { human: '', json: undefined };
}

/**
 * Reads the sandbox bank's secret from a file.
 * @param create Whether to generate the file if it is missing.
 * @throws UsageError if the file is unreadable or holds no valid secret
 */
export function bankSecret(path: string, create: boolean): string {
  if (create && !existsSync(path))
    writeNewFiles([{ path, text: `whsec_${randomBytes(32).toString('base64')}\n`, secret: true }], false);
  let secret: string;
  try {
    secret = readFileSync(path, 'utf8').trim();
  } catch (error) {
    throw new UsageError(
      `the secret ${path} cannot be read: ${whyUnreadable(error)}`,
      'pass the secret file with --secret',
    );
  }
  if (/^whsec_[A-Za-z0-9+/]{16,}={0,2}$/.test(secret)) return secret;
  throw new UsageError(
    `${path} does not hold a valid secret`,
    'a secret is whsec_ followed by at least 16 base64 characters',
  );
}

export function addLedger(payments: Command, cli: Cli): void {
  const command = payments
    .command('ledger')
    .description("List every payment in a sandbox bank's ledger. The bank does not have to be running.")
    .argument('[dir]', "the bank's directory", BANK_DIRECTORY);
  outputOption(command)
    .addHelpText('after', examples(['railkv payments ledger', 'railkv payments ledger -o json']))
    .action((directory: string) =>
      cli.run(command, 'reads', async (invocation) => {
        const book = await readLedgerFile(directory).catch((error: unknown) => {
          if (!(error instanceof Error && 'syscall' in error)) throw error;
          throw new CommandFailed('NOT_FOUND', `${directory} has no ledger: ${whyUnreadable(error)}`, {
            exitCode: EXIT.usage,
            next: 'pass the directory of a sandbox bank',
          });
        });
        return listed([...book.accounts.values()], invocation);
      }),
    );
}

function listed(accounts: readonly Account[], { colours, timezone, terminal }: Invocation): Result {
  return {
    human: renderTable(
      [
        { title: 'PAYMENT', spare: 2 },
        'STATE',
        { ...right('AMOUNT'), spare: 1 },
        right('PAID'),
        right('REFUNDED'),
        'ORDER',
      ],
      accounts.map((account) => {
        const { id, state, amount, currency, paid, order } = account;
        const back = (paid?.amount ?? 0) - balanceOf(account);
        const inCurrency = paid?.currency ?? currency;
        return [
          id,
          state,
          formatAmount(amount, currency),
          paid === undefined ? '' : formatAmount(paid.amount, inCurrency),
          back === 0 ? '' : formatAmount(back, inCurrency),
          order.reference,
        ];
      }),
      colours,
      terminal.columns,
    ),
    aside: `${plural(accounts.length, 'payment')}${sums(accounts)}\n`,
    json: {
      payments: accounts.map(({ madeMs, changedMs, notify, paid, order, refunds, ...account }) => ({
        ...account,
        order: { ...order },
        paid: paid ? { amount: paid.amount, currency: paid.currency, at: isoIn(timezone, paid.atMs) } : null,
        refunds: refunds.map((refund) => ({ ...refund })),
        made: isoIn(timezone, madeMs),
        changed: isoIn(timezone, changedMs),
      })),
    },
  };
}

/** Formats the merchants' total balance (payments minus refunds) in each currency. */
function sums(accounts: readonly Account[]): string {
  const byCurrency = new Map<string, number>();
  for (const account of accounts) {
    const currency = account.paid?.currency;
    if (currency !== undefined)
      byCurrency.set(currency, (byCurrency.get(currency) ?? 0) + balanceOf(account));
  }
  const texts = [...byCurrency].map(([currency, sum]) => formatAmount(sum, currency));
  return texts.length === 0 ? '' : `, ${texts.join(' and ')} in all`;
}
