import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { AuditRecord } from '../../client/index.js';
import type { Clock, Logger } from '../../env/env.js';
import { ATTEMPTS_MAX, AuditSender, QUEUED_MAX } from './audit-sender.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** @param failures How many calls fail before the nodes take records. */
function senderWith(failures: number) {
  const delivered: string[] = [];
  const logged: string[] = [];
  let calls = 0;
  const recordAudit = async (records: readonly AuditRecord[]): Promise<void> => {
    if (calls++ < failures) throw new Error('the node is down');
    delivered.push(...records.map(({ on }) => on));
  };
  const log = {
    child: () => log,
    warn() {},
    info: ({ on }: AuditRecord) => logged.push(on),
  } as unknown as Logger;
  const after: Clock['after'] = (delayMs, run) => {
    const timer = setTimeout(run, delayMs);
    return { cancel: () => clearTimeout(timer) };
  };
  const sender = new AuditSender({ recordAudit }, { log, clock: { after, wallMs: () => 1 } as Clock });
  const read = (on: string): void =>
    sender.record({ caller: 'carl', role: 'clerk', from: '', act: 'Orders/Get', on, result: 'DONE' });
  return { sender, read, delivered, logged };
}

it('delivers records in order after failed attempts', async () => {
  const { read, delivered, logged } = senderWith(2);
  read('a');
  read('b');
  await vi.runAllTimersAsync();
  expect([delivered, logged]).toEqual([['a', 'b'], []]);
});

it('logs the records that no node takes, and delivers later ones', async () => {
  const { read, delivered, logged } = senderWith(ATTEMPTS_MAX);
  for (const on of ['a', 'b']) {
    read(on);
    await vi.runAllTimersAsync();
  }
  expect([delivered, logged]).toEqual([['b'], ['a']]);
});

it('logs the records that exceed the queue, and delivers the queue when it stops', async () => {
  const { sender, read, delivered, logged } = senderWith(0);
  for (let at = 0; at <= QUEUED_MAX; at++) read(String(at));
  await sender.stop();
  expect([delivered.length, logged]).toEqual([QUEUED_MAX, [String(QUEUED_MAX)]]);
});

it('logs an administrative action without its request and its reason', async () => {
  const log = { child: () => log, info: vi.fn() };
  const clock = { after: () => ({ cancel() {} }), wallMs: () => 1 } as unknown as Clock;
  const sender = new AuditSender({ recordAudit: async () => {} }, { log: log as unknown as Logger, clock });
  const act = {
    caller: 'olga',
    role: 'operator',
    from: '',
    act: 'Orders/EraseBuyer',
    result: 'DONE',
  } as const;
  sender.record({ ...act, on: '{"buyer":"alice"}', reason: 'alice asked' });
  await sender.stop();
  expect(log.info.mock.calls).toEqual([[act, 'administrative action']]);
});
