/** Runs a sandbox bank in this process, with its ledger file, HTTP listener and webhook sender. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Env } from '../../../../../env/env.js';
import { seededRandom } from '../../../../../env/seeded-random.js';
import { httpSend } from '../../../http/http-client.js';
import { Bank } from '../bank.js';
import { BankApi } from '../bank-api.js';
import { noFaults, seededFaults } from '../fault-profile.js';
import { WebhookSender } from '../webhook-sender.js';
import { listen } from './http-listener.js';
import { LedgerFile } from './ledger-file.js';

export interface BankOptions {
  /** The directory that holds the ledger. */
  readonly directory: string;
  readonly host: string;
  /** With port 0 the system picks a free port. */
  readonly port: number;
  /** The base URL of the payment pages, if payers cannot reach the listen address. */
  readonly publicUrl?: string | undefined;
  /** `whsec_` followed by base64. Merchants send it as a bearer token, and the bank signs webhooks with it. */
  readonly secret: string;
  /** The fault rate: the fraction of calls, cards and webhooks that fail, from 0 to 1. */
  readonly trouble?: number;
  /** The seed for fault injection. The same seed and the same requests produce the same faults. */
  readonly seed?: number;
}

export interface RunningBank {
  /** The base URL, such as `http://127.0.0.1:7300`. */
  readonly address: string;
  stop(): Promise<void>;
}

/** Another running bank is using this ledger. */
export class LedgerInUse extends Error {
  override readonly name = 'LedgerInUse';
  readonly code = 'ADDRESS_IN_USE';

  /** @param address The URL of the other bank. */
  constructor(
    readonly address: string,
    directory: string,
  ) {
    super(
      `a bank with the ledger in ${directory} is already running at ${address}: use that bank, or choose another directory`,
    );
  }
}

/** A file beside the ledger that holds the URL of the bank that last opened it. */
const ADDRESS_FILE = 'address';

/** @throws LedgerInUse */
async function checkAlone({ directory, secret }: BankOptions): Promise<void> {
  const address = await readFile(join(directory, ADDRESS_FILE), 'utf8').catch(() => undefined);
  if (address === undefined) return;
  const headers = { authorization: `Bearer ${secret}` };
  const answer = await httpSend({ method: 'GET', url: `${address}/alive`, headers, body: '' }).catch(
    () => undefined,
  );
  if (answer?.status === 200) throw new LedgerInUse(address, directory);
}

/** @throws LedgerDamaged, LedgerInUse, or a file system or network error. */
export async function runBank(options: BankOptions, env: Omit<Env, 'log'>): Promise<RunningBank> {
  const { directory, host, secret, trouble = 0, seed = 1 } = options;
  await checkAlone(options);
  const { book, journal } = await LedgerFile.open(directory, env);
  const bank = new Bank(book, journal, env);
  const faults = trouble > 0 ? seededFaults(seededRandom(seed), trouble) : noFaults;
  let address = '';
  const api = new BankApi(bank, secret, faults, env.clock, () => options.publicUrl ?? address);
  const { server, port } = await listen(host, options.port, (request) => api.answer(request));
  address = `http://${host.includes(':') ? `[${host}]` : host}:${port}`;
  const sender = new WebhookSender(httpSend, secret, env.clock, faults, (line) =>
    bank.webhookDelivered(line),
  );
  bank.begin((line, account) => sender.schedule(line, account));
  await writeFile(join(directory, ADDRESS_FILE), address);
  return {
    address,
    async stop() {
      bank.stop();
      await new Promise<void>((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      });
      await journal.close();
    },
  };
}
