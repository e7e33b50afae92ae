import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../test/until.js';
import { testEnv } from '../../edge/grpc/testing.js';
import type { AuditLine } from '../../edge/identity/audit.js';
import { rateLimitRefusals } from '../../edge/identity/audit-rate-limit.js';
import { AuditLog } from './audit-log.js';

const directory = mkdtempSync(join(tmpdir(), 'railkv-audit-'));
beforeEach(() => mkdirSync(directory, { recursive: true }));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const LINE: AuditLine = {
  caller: 'olga',
  role: 'operator',
  from: '10.0.0.9:4711',
  act: 'Admin/ChangeGroup',
  on: '{"group":2}',
  result: 'DONE',
};

describe('the audit log', () => {
  it('writes one line per action, in order, readable only by its owner, and continues after a restart', async () => {
    for (const group of [1, 2]) {
      const log = new AuditLog(testEnv, directory, 'n1');
      log.record({ ...LINE, on: `group ${group}` });
      log.record({ ...LINE, result: 'PERMISSION_DENIED' });
      await log.close();
    }
    const path = join(directory, 'audit', 'audit.log');
    const lines = readFileSync(path, 'utf8')
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as AuditLine);
    expect(lines.map(({ on, result }) => `${on} ${result}`)).toEqual([
      'group 1 DONE',
      '{"group":2} PERMISSION_DENIED',
      'group 2 DONE',
      '{"group":2} PERMISSION_DENIED',
    ]);
    expect(lines[0]).toMatchObject({
      node: 'n1',
      caller: 'olga',
      role: 'operator',
      time: expect.any(String),
    });
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  it('rotates full files and deletes the oldest', async () => {
    const log = new AuditLog(testEnv, directory, 'n1', 100);
    for (let i = 0; i < 20; i += 1) {
      log.record({ ...LINE, on: String(i) });
      await log.close();
    }
    const names = readdirSync(join(directory, 'audit'));
    expect(names).toHaveLength(16);
    expect(readFileSync(join(directory, 'audit', 'audit.log.1'), 'utf8')).toContain('"on":"19"');
    expect(readFileSync(join(directory, 'audit', 'audit.log.16'), 'utf8')).toContain('"on":"4"');
  });

  it('keeps administrative records however many orders follow', async () => {
    const log = new AuditLog(testEnv, directory, 'n1', 400);
    log.record(LINE);
    log.record({ ...LINE, act: 'publish', buyer: 'alice', result: 'INVALID_REQUEST' });
    for (let i = 0; i < 20; i += 1) {
      for (const act of ['purchase', 'openPayment', 'paid', 'told'])
        log.record({ ...LINE, act, buyer: 'alice', on: `order ${i}` });
      await log.close();
    }
    const read = (name: string): string => readFileSync(join(directory, 'audit', name), 'utf8');
    expect(read('audit.log').match(/"act":"[^"]*"/g)).toEqual([
      '"act":"Admin/ChangeGroup"',
      '"act":"publish"',
    ]);
    expect(read('orders.log.1')).toContain('"on":"order 19"');
    expect(readdirSync(join(directory, 'audit'))).toHaveLength(17);
  });

  it('writes the records of orders without being closed', async () => {
    const path = join(directory, 'audit', 'orders.log');
    const log = new AuditLog(testEnv, directory, 'n1');
    for (const act of ['purchase', 'paid']) {
      log.record({ ...LINE, act, buyer: 'alice' });
      await until(() => existsSync(path) && readFileSync(path, 'utf8').includes(`"act":"${act}"`));
    }
    await log.close();
    expect(readFileSync(path, 'utf8').trimEnd().split('\n')).toHaveLength(2);
  });

  it('opens a new file when another program has moved the current one', async () => {
    const path = join(directory, 'audit', 'audit.log');
    const log = new AuditLog(testEnv, directory, 'n1');
    log.record({ ...LINE, on: 'first' });
    await until(() => existsSync(path) && readFileSync(path, 'utf8').endsWith('\n'));
    renameSync(path, `${path}-20261218`);
    log.record({ ...LINE, on: 'second' });
    await log.close();
    expect(readFileSync(path, 'utf8')).toContain('"on":"second"');
  });

  it('starts a new line after a line that a crash truncated', async () => {
    mkdirSync(join(directory, 'audit'), { recursive: true });
    const path = join(directory, 'audit', 'audit.log');
    writeFileSync(path, `${JSON.stringify({ on: 'whole' })}\n{"on":"cut`);
    const log = new AuditLog(testEnv, directory, 'n1');
    log.record({ ...LINE, on: 'after' });
    await log.close();
    const [whole, cut, after, end] = readFileSync(path, 'utf8').split('\n');
    expect([whole, cut, end]).toEqual(['{"on":"whole"}', '{"on":"cut', '']);
    expect(JSON.parse(after ?? '')).toMatchObject({ on: 'after' });
  });

  it('summarises repeated rejections of one caller, so that they cannot displace older records', async () => {
    let nowMs = 0;
    const clock = { ...testEnv.clock, monotonicMs: () => nowMs };
    const log = new AuditLog(testEnv, directory, 'n1');
    const record = rateLimitRefusals({ ...testEnv, clock }, (line) => log.record(line));
    record({ ...LINE, on: 'what counts' });
    const refused = { ...LINE, caller: 'mallory', role: 'buyer', result: 'PERMISSION_DENIED' };
    for (let i = 0; i < 5_000; i += 1) record(refused);
    record({ ...refused, caller: 'bob' });
    for (let i = 0; i < 5_000; i += 1) record({ ...LINE, result: 'UNKNOWN' });
    nowMs = 1_000;
    record(refused);
    await log.close();
    const lines = readFileSync(join(directory, 'audit', 'audit.log'), 'utf8')
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as AuditLine);
    const of = (caller: string) => lines.filter((line) => line.caller === caller);
    expect(of('olga')).toHaveLength(5_001);
    expect(of('bob')).toHaveLength(1);
    expect(of('mallory')).toHaveLength(1_001);
    expect(of('mallory').at(-1)).toMatchObject({ leftOut: 4_000 });
  });

  it('ends the process when it cannot be written', async () => {
    const blocked = mkdtempSync(join(tmpdir(), 'railkv-audit-'));
    writeFileSync(join(blocked, 'audit'), 'a file where the folder should be');
    const ended: string[] = [];
    const env = {
      ...testEnv,
      fatal: (reason: string): never => {
        ended.push(reason);
        throw new Error(reason);
      },
    };
    const log = new AuditLog(env, blocked, 'n1');
    log.record(LINE);
    await expect(log.close()).rejects.toThrow('cannot be written');
    expect(ended).toHaveLength(1);
    rmSync(blocked, { recursive: true });
  });
});

it("records a backup's reads once a minute for each caller and result", async () => {
  let nowMs = 0;
  const log = new AuditLog(
    { ...testEnv, clock: { ...testEnv.clock, monotonicMs: () => nowMs } },
    directory,
    'n1',
  );
  const read = { ...LINE, act: 'Admin/ReadLog' };
  for (; nowMs <= 60_000; nowMs += 1_000)
    for (const line of [read, { ...read, caller: 'other' }, { ...read, result: 'PERMISSION_DENIED' }])
      log.record(line);
  await log.close();
  expect(readFileSync(join(directory, 'audit/audit.log'), 'utf8').trim().split('\n')).toHaveLength(6);
});
