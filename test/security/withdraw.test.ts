import { X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { FakeTerminal, runWith } from '../../src/cli/testing/fakes.js';
import { SecureIdentity, tokenKeysOf } from '../../src/edge/grpc/secure-identity.js';
import { inForce, isWithdrawn } from '../../src/edge/identity/withdrawals.js';
import { type Env, silentLogger } from '../../src/env/env.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { findAuthority } from '../../src/ops/deploy/pki/find-authority.js';
import { EXIT } from '../../src/proto/exit-codes.js';
import { CredentialFiles } from '../../src/server/main/credential-files.js';
import { readWithdrawals } from '../../src/server/main/withdrawal-file.js';

let dir = '';
let nowMs = 0;
const at = (name: string): string => join(dir, name);
const list = () => inForce(readWithdrawals(at('withdrawn.txt')));

async function cert(...args: string[]) {
  const terminal = new FakeTerminal();
  terminal.time = nowMs;
  const ran = await runWith(['cert', ...args, '--dir', dir], {}, terminal);
  nowMs = terminal.time;
  return ran;
}

beforeEach(async () => {
  dir = temporaryFolder();
  nowMs = Date.UTC(2027, 0, 2, 9) + 400;
  await cert('ca', '--cluster-name', 'main');
});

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

async function runningProcess() {
  await cert('client', 'gateway', '--role', 'shop');
  const warn = vi.fn();
  const env = { clock: { wallMs: () => nowMs }, log: { ...silentLogger, warn } } as unknown as Env;
  const client = { ca: at('client-ca.crt'), cert: at('gateway.crt'), key: at('gateway.key') };
  const files = new CredentialFiles(env, { client, usages: ['client'], namedIn: '', renewal: '' });
  const refused = (): string[] => {
    files.reload();
    return [...files.withdrawals().keys()].sort();
  };
  return { files, warn, refused };
}

it('lifts nothing for a file that is missing, empty, old or edited', async () => {
  const { files, refused } = await runningProcess();
  await cert('withdraw', 'ana');
  const old = readFileSync(at('withdrawn.txt'), 'utf8');
  await cert('withdraw', 'bo');
  expect(refused()).toEqual(['ana', 'bo']);
  rmSync(at('withdrawn.txt'));
  expect(refused()).toEqual(['ana', 'bo']);
  for (const text of ['', '\ufeff\r\n', old, 'bo 1970-01-01T00:00:00Z\n', 'bo 2020-01-01T00:00:00Z\n']) {
    writeFileSync(at('withdrawn.txt'), text);
    expect(refused()).toEqual(['ana', 'bo']);
  }
  expect(files.report()).toMatchObject({ findings: [], withdrawn: { holders: 2 } });
});

it('lifts a withdrawal by command, which an older file does not undo and a later withdrawal does', async () => {
  const { warn, refused } = await runningProcess();
  await cert('withdraw', 'ana');
  const withdrawn = readFileSync(at('withdrawn.txt'), 'utf8');
  expect(refused()).toEqual(['ana']);
  expect((await cert('withdraw', 'ana', '--lift')).stdout).not.toContain('spelling');
  const lifted = readFileSync(at('withdrawn.txt'), 'utf8');
  expect(refused()).toEqual([]);
  expect(warn).toHaveBeenLastCalledWith({ holders: ['ana'] }, 'withdrawals were lifted');
  writeFileSync(at('withdrawn.txt'), withdrawn);
  expect(refused()).toEqual([]);
  await cert('withdraw', 'ana');
  expect(refused()).toEqual(['ana']);
  writeFileSync(at('withdrawn.txt'), lifted);
  expect(refused()).toEqual(['ana']);
  rmSync(at('withdrawn.txt'));
  expect((await cert('withdraw', 'ana', '--lift')).stdout).toContain('did not list ana');
  expect(refused()).toEqual([]);
});

it('writes a lift as a line that release 0.9 reads as refusing nothing', async () => {
  await cert('withdraw', 'ana');
  await cert('withdraw', 'ana', '--lift');
  const [name, time = '', ...more] = readFileSync(at('withdrawn.txt'), 'utf8').trim().split(/\s+/);
  expect(time).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/);
  expect([name, Date.parse(time) < 0, more]).toEqual(['ana', true, []]);
});

it('takes the only folder with CAs, and refuses to choose between two', () => {
  const add = (folder: string): void => {
    mkdirSync(at(folder), { recursive: true });
    writeFileSync(at(`${folder}/client-ca.crt`), '');
  };
  expect(() => findAuthority(dir)).toThrow(/there is no folder with a client-ca.crt/);
  add('live/authority');
  expect(findAuthority(dir)).toBe(at('live/authority'));
  add('.railkv/certs');
  expect(() => findAuthority(dir)).toThrow(/certs and .*live\/authority each have the CAs of a cluster/);
});
