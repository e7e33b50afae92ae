import { X509Certificate } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeTerminal, runWith } from '../../src/cli/testing/fakes.js';
import { SecureIdentity, tokenKeysOf } from '../../src/edge/grpc/secure-identity.js';
import { isWithdrawn } from '../../src/edge/identity/withdrawals.js';
import { type Env, silentLogger } from '../../src/env/env.js';
import { EXIT } from '../../src/proto/exit-codes.js';
import { CredentialFiles } from '../../src/server/main/credential-files.js';
import { readWithdrawals } from '../../src/server/main/withdrawal-file.js';

let dir = '';
let nowMs = 0;
const at = (name: string): string => join(dir, name);
const list = () => readWithdrawals(at('withdrawn.txt'));

async function cert(...args: string[]) {
  const terminal = new FakeTerminal();
  terminal.time = nowMs;
  const ran = await runWith(['cert', ...args, '--dir', dir], {}, terminal);
  nowMs = terminal.time;
  return ran;
}

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'railkv-withdraw-'));
  nowMs = Date.UTC(2027, 0, 2, 9) + 400;
  await cert('ca', '--cluster-name', 'main');
});
afterEach(() => rmSync(dir, { recursive: true }));

it('withdraws the credentials of the same second, and none that is issued right afterwards', async () => {
  const keys = tokenKeysOf(readFileSync(at('token.pub'), 'utf8'));
  const identity = new SecureIdentity({
    cluster: 'main',
    tokenKeys: () => keys,
    withdrawals: list,
    nowMs: () => nowMs,
  });
  const issue = async () => {
    await cert('client', 'ana', '--role', 'operator', '--force');
    const startsMs = Date.parse(new X509Certificate(readFileSync(at('ana.crt'))).validFrom);
    expect(startsMs).toBeLessThanOrEqual(nowMs);
    return { startsMs, token: (await cert('token', 'ana', '--role', 'clerk')).stdout.trim() };
  };
  for (let round = 0; round < 2; round += 1) {
    const old = await issue();
    expect(isWithdrawn(list(), 'ana', old.startsMs)).toBe(false);
    const trace = identity.claimsOf(old.token);
    expect(identity.isRevoked(trace)).toBe(false);
    expect((await cert('withdraw', 'ana')).code).toBe(EXIT.ok);
    expect(isWithdrawn(list(), 'ana', old.startsMs)).toBe(true);
    expect(() => identity.claimsOf(old.token)).toThrow(/the access of ana was withdrawn/);
    expect(identity.isRevoked(trace)).toBe(true);
  }
  expect(readFileSync(at('withdrawn.txt'), 'utf8')).toBe('ana 2027-01-02T09:00:02Z\n');
});

it('asks before it withdraws an identity of the cluster itself', async () => {
  await cert('client', 'services', '--role', 'service', '--host', '127.0.0.1');
  const asked = await cert('withdraw', 'services');
  expect(asked.stderr).toMatch(/one of the cluster's own identities[\s\S]*add --yes/);
  expect(existsSync(at('withdrawn.txt'))).toBe(false);
  expect((await cert('withdraw', 'services', '--yes')).code).toBe(EXIT.ok);
  expect([...list().keys()]).toEqual(['services']);
});

it.each(['operator', 'reader'])(
  'asks before it withdraws the %s of railkv start, and names the way back',
  async (role) => {
    await cert('client', role, '--role', role);
    const { code, stderr } = await cert('withdraw', role);
    expect(code).not.toBe(EXIT.ok);
    expect(stderr).toContain(`railkv cert client ${role} --role ${role} --force --dir `);
    expect(existsSync(at('withdrawn.txt'))).toBe(false);
  },
);

it('points out a name without a certificate, which may be a typing error', async () => {
  expect((await cert('withdraw', 'anna')).stdout).toContain('has no certificate of anna');
});

it('keeps a list that an editor on Windows has saved, and does not overwrite an invalid one', async () => {
  writeFileSync(at('withdrawn.txt'), Buffer.from('\ufeffbo  2027-01-01T08:00:00+08:00 \r\n\r\n', 'utf16le'));
  await cert('withdraw', 'ana');
  expect(list().get('bo')).toBe(Date.UTC(2027, 0, 1));
  writeFileSync(at('withdrawn.txt'), 'bo yesterday\n');
  const ran = await cert('withdraw', 'ana');
  expect([ran.code, readFileSync(at('withdrawn.txt'), 'utf8')]).toEqual([EXIT.usage, 'bo yesterday\n']);
  expect(ran.stderr).toContain('line 1 is not a name and a time');
});

it('keeps the list in use if its file vanishes or is empty', async () => {
  await cert('withdraw', 'ana');
  const current = list();
  rmSync(at('withdrawn.txt'));
  expect(() => readWithdrawals(at('withdrawn.txt'), current)).toThrow(/withdrawn\.txt/);
  for (const text of ['', '\ufeff\r\n']) {
    writeFileSync(at('withdrawn.txt'), text);
    expect(() => readWithdrawals(at('withdrawn.txt'), current)).toThrow(/is empty.*1970/);
  }
  expect((await cert('withdraw', 'bo')).stderr).toMatch(/warning: .*withdrawn.txt was empty/);
});

it('lifts the last withdrawal as the manual says, and logs an empty list and each lifted name', async () => {
  await cert('client', 'gateway', '--role', 'shop');
  const token = (await cert('token', 'admin-2', '--role', 'clerk')).stdout.trim();
  const warn = vi.fn();
  const env = { clock: { wallMs: () => nowMs }, log: { ...silentLogger, warn } } as unknown as Env;
  const client = { ca: at('client-ca.crt'), cert: at('gateway.crt'), key: at('gateway.key') };
  writeFileSync(at('withdrawn.txt'), '');
  const files = new CredentialFiles(env, { client, tokens: at('token.pub'), namedIn: '', renewal: '' });
  expect(warn).toHaveBeenCalledWith(expect.anything(), 'the list of withdrawn holders is empty');
  const identity = new SecureIdentity({
    cluster: 'main',
    tokenKeys: () => files.tokenKeys(),
    withdrawals: () => files.withdrawals(),
    nowMs: () => nowMs,
  });
  await cert('withdraw', 'admin-2');
  files.reload();
  writeFileSync(at('withdrawn.txt'), '');
  files.reload();
  expect(() => identity.claimsOf(token)).toThrow(/was withdrawn/);
  expect(files.report().findings).toContainEqual(
    expect.objectContaining({ use: 'withdrawn', state: 'refused' }),
  );
  const manual = readFileSync(new URL('../../docs/security.md', import.meta.url), 'utf8');
  writeFileSync(at('withdrawn.txt'), /To lift the last one.*?`(admin-2 .*?)`/.exec(manual)![1]!);
  files.reload();
  expect(identity.claimsOf(token).caller).toBe('admin-2');
  expect(warn).toHaveBeenLastCalledWith({ holders: ['admin-2'] }, 'withdrawals were lifted');
});
