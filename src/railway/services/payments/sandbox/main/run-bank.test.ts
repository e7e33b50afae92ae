import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { nodeEnv } from '../../../../../client/grpc/node-env.js';
import { temporaryFolder } from '../../../../../env/testing/temporary-folder.js';
import { httpSend } from '../../../http/http-client.js';
import { SECRET } from '../../testing/bank-in-memory.js';
import { termsOf } from '../../testing/terms.js';
import { SandboxProvider } from '../sandbox-provider.js';
import { readLedgerFile } from './ledger-file.js';
import { type RunningBank, runBank } from './run-bank.js';

const env = {
  ...nodeEnv(),
  fatal: (reason: string): never => {
    throw new Error(reason);
  },
};
let directory: string;
let bank: RunningBank | undefined;
beforeEach(() => {
  directory = temporaryFolder();
});
afterEach(async () => {
  await bank?.stop();
  bank = undefined;
});

async function start(): Promise<SandboxProvider> {
  await bank?.stop();
  bank = undefined;
  bank = await runBank({ directory, host: '127.0.0.1', port: 0, secret: SECRET }, env);
  return new SandboxProvider({ address: bank.address, secret: SECRET, notify: [] }, httpSend, env.clock);
}

const order = { cluster: 'main', reference: 'jinghu/G1/2026-12-01/o1', buyer: 'alice' };

describe('a sandbox bank that runs', () => {
  it('accepts payments over HTTP, and stores them in its directory', async () => {
    const provider = await start();
    const { id, url } = await provider.create(termsOf(order), 'k1');
    const paid = await httpSend({
      method: 'POST',
      url,
      headers: { accept: 'application/json', 'content-type': 'application/x-www-form-urlencoded' },
      body: 'card=good',
    });
    expect(JSON.parse(paid.body)).toMatchObject({ id, state: 'paid' });
    expect([...(await readLedgerFile(directory)).accounts.values()]).toMatchObject([
      { id, state: 'paid', order },
    ]);
  });

  it('links to its public URL', async () => {
    const publicUrl = 'http://localhost:7600';
    bank = await runBank({ directory, host: '127.0.0.1', port: 0, secret: SECRET, publicUrl }, env);
    const provider = new SandboxProvider(
      { address: bank.address, secret: SECRET, notify: [] },
      httpSend,
      env.clock,
    );
    const { id, url } = await provider.create(termsOf(order), 'k1');
    expect(url).toBe(`${publicUrl}/pay/${id}`);
  });

  it('discards a torn last line after a crash, and continues', async () => {
    const { id } = await (await start()).create(termsOf(order), 'k1');
    await appendFile(join(directory, 'ledger'), '0badc0de {"n":2,"atMs"');
    const again = await start();
    expect((await again.create(termsOf(order), 'k1')).id).toBe(id);
    expect((await again.create(termsOf(order), 'k2')).id).not.toBe(id);
    expect((await readLedgerFile(directory)).accounts.size).toBe(2);
  });

  it('prevents a second bank from using its ledger', async () => {
    await start();
    const second = runBank({ directory, host: '127.0.0.1', port: 0, secret: SECRET }, env);
    await expect(second).rejects.toThrow(`is already running at ${bank?.address}`);
  });

  it('rejects a corrupt ledger, and names the line', async () => {
    await (await start()).create(termsOf(order), 'k1');
    await bank?.stop();
    bank = undefined;
    const path = join(directory, 'ledger');
    await writeFile(path, (await readFile(path, 'utf8')).replace('55300', '55301'));
    await expect(start()).rejects.toThrow('line 1 of the ledger is corrupt');
  });
});
