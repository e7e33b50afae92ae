import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../test/until.js';
import { testEnv } from '../../edge/grpc/testing.js';
import type { AuditLine } from '../../edge/identity/audit.js';
import { rateLimitRefusals } from '../../edge/identity/audit-rate-limit.js';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { DAY_MS } from '../../rules/dates.js';
import { DEFAULT_LIMITS } from '../config/limits.js';
import { type AuditLimits, AuditLog } from './audit-log.js';

let directory = '';
beforeEach(() => {
  directory = temporaryFolder();
});

const rotatingAt = (fileBytes: number, more: Partial<AuditLimits> = {}): AuditLimits => ({
  ...DEFAULT_LIMITS,
  fileBytes,
  ...more,
});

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

  /** Writes one file for each record. */
  async function fill(log: AuditLog, from: number, to: number): Promise<void> {
    for (let i = from; i < to; i += 1) {
      log.record({ ...LINE, on: String(i).padStart(2, '0') });
      await log.close();
    }
  }
  const files = (): string[] =>
    readdirSync(join(directory, 'audit')).map((name) => join(directory, 'audit', name));
  const kept = (): number[] =>
    files()
      .flatMap((path) => readFileSync(path, 'utf8').match(/(?<="on":")\d+/g) ?? [])
      .map(Number)
      .sort((a, b) => a - b);
  const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i);
  async function restarted(limits: AuditLimits, afterMs = 0): Promise<AuditLog> {
    const clock = { ...testEnv.clock, wallMs: () => Date.now() + afterMs };
    const log = new AuditLog({ ...testEnv, clock }, directory, 'n1', limits);
    log.startExpiry();
    await log.close();
    return log;
  }

  it('keeps every record for 90 days, and the newest 16 rotated files at any age', async () => {
    await fill(await restarted(rotatingAt(100)), 0, 25);
    expect(readFileSync(join(directory, 'audit', 'audit.log.1'), 'utf8')).toContain('"on":"24"');
    await restarted(rotatingAt(100), 89 * DAY_MS);
    expect(kept()).toEqual(range(0, 25));
    const log = await restarted(rotatingAt(100), 91 * DAY_MS);
    expect([kept(), log.cut()]).toEqual([range(9, 25), undefined]);
  });

  it('deletes none of the files of release 0.9 at a start, however old and large they are', async () => {
    mkdirSync(join(directory, 'audit'));
    for (const number of range(1, 17)) {
      const path = join(directory, 'audit', `orders.log.${number}`);
      writeFileSync(path, `{"on":"${number}"}\n`);
      utimesSync(path, 1, 1);
    }
    await restarted(rotatingAt(100, { auditSize: 1 }));
    expect(kept()).toEqual(range(1, 17));
  });

  it('stays within its size, and reports the lost days until it has room again', async () => {
    const limits = rotatingAt(140, { auditSize: 3_500 });
    const log = await restarted(limits);
    await fill(log, 0, 18);
    expect(log.cut()).toBeUndefined();
    await fill(log, 18, 40);
    expect(files().reduce((sum, path) => sum + statSync(path).size, 0)).toBeLessThanOrEqual(3_500);
    expect(kept()).toEqual(range(40 - kept().length, 40));
    expect(kept().length).toBeGreaterThan(18);
    expect(log.cut()).toEqual({ untilMs: expect.closeTo(Date.now(), -6), limitBytes: 3_500 });
    expect((await restarted(limits)).cut()).toEqual(log.cut());
    expect((await restarted({ ...limits, auditSize: 7_000 })).cut()).toBeUndefined();
    for (const path of files()
      .filter((each) => each.endsWith('Z'))
      .slice(1, 4))
      rmSync(path);
    expect((await restarted(limits)).cut()).toBeUndefined();
  });

  it('is readable only by its owner, whichever program has created its folder and its file', async () => {
    const [folder, path] = [join(directory, 'audit'), join(directory, 'audit', 'audit.log')];
    mkdirSync(folder);
    writeFileSync(path, '');
    for (const each of [folder, path]) chmodSync(each, 0o777);
    await fill(await restarted(rotatingAt(100)), 0, 18);
    expect(statSync(folder).mode & 0o777).toBe(0o700);
    expect(new Set(files().map((each) => statSync(each).mode & 0o777))).toEqual(new Set([0o600]));
  });

  it('keeps administrative records however many orders follow', async () => {
    const log = new AuditLog(testEnv, directory, 'n1', rotatingAt(400));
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
    const blocked = temporaryFolder();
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
