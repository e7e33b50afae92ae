/**
 * Tests the sandbox bank as a process. It takes payments as from real buyers, is killed with kill -9, and its directory is
 * audited.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { nodeEnv } from '../../src/client/grpc/node-env.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { httpSend } from '../../src/railway/services/http/http-client.js';
import { SandboxProvider } from '../../src/railway/services/payments/sandbox/sandbox-provider.js';
import { termsOf } from '../../src/railway/services/payments/testing/terms.js';
import { railkv, type Watched } from './faults/command-line.js';

let folder: string;
let bank: Watched;

beforeEach(() => {
  folder = temporaryFolder();
});
afterEach(async () => {
  bank.child.kill('SIGKILL');
  await bank.ended;
});

async function start(): Promise<SandboxProvider> {
  bank = railkv(['payments', 'sandbox', '--directory', 'bank'], { cwd: folder });
  const [, address = ''] = await bank.printed(/(http:\/\/\S+)/);
  const secret = readFileSync(join(folder, 'bank/secret'), 'utf8').trim();
  return new SandboxProvider({ address, secret, notify: [] }, httpSend, nodeEnv().clock);
}

it('a bank that is killed with kill -9 keeps and lists every payment that it acknowledged', async () => {
  const order = { cluster: 'main', reference: 'jinghu/G1/2026-12-01/o1', buyer: 'alice' };
  const first = await start();
  const { id, url } = await first.create(termsOf(order), 'k');
  await httpSend({ method: 'POST', url, headers: { accept: 'application/json' }, body: 'card=good' });
  bank.child.kill('SIGKILL');
  await bank.ended;

  const again = await start();
  expect(await again.get(id)).toMatchObject({ state: 'paid', paid: { amount: 55_300 } });
  await again.refund(id, 5_300, 'r');
  const { code, out, err } = await railkv(['payments', 'ledger', 'bank'], { cwd: folder }).ended;
  expect(code).toBe(0);
  expect(out).toMatch(/paid +CNY 553.00 +CNY 553.00 +CNY 53.00 +jinghu/);
  expect(err).toContain('1 payment, CNY 500.00 in all');

  bank.child.kill('SIGTERM');
  expect((await bank.ended).code).toBe(0);
});
