/** Tests `ModelAgrees` with valid and invalid logs of sales. */
import { beforeEach, describe, expect, it } from 'vitest';
import { ModelAgrees } from './model-agrees.js';
import { buy, DAY_MS, entriesOf, type Given, LATER, publish, RUN, refund, worldWith } from './sample-log.js';
import { applied, type FakeWorld } from './testing.js';

let world: FakeWorld;

beforeEach(() => {
  world = worldWith((fail) => [new ModelAgrees(fail)]);
});

const log = (...commands: readonly Given[]): string | undefined => world.see(...entriesOf(...commands));

const soon = ({ command, answer }: Given): Given => ({
  command: { ...command, notAfterMs: LATER / 2 },
  answer,
});

const missed = (orderId: string): Given => ({
  command: { paid: { order: { run: RUN, orderId }, payment: 'p1', amount: 200, currency: 'CNY' } },
  answer: { refusal: { reason: 'ORDER_NOT_FOUND' } },
});

describe('the model', () => {
  it('ReplayAgrees: finds a seat that is not the tightest fit', () => {
    expect(log(publish, buy('o1', '1B', { to: 1 }))).toBe('ReplayAgrees');
  });

  it('ReplayAgrees: knows that a publication was abandoned before its run existed (seed 1005)', () => {
    const refusal = { reason: 'ABANDONED' };
    const asked: Given = {
      command: { requestId: 'q1', notAfterMs: LATER, getOutcome: { run: RUN, askedRequestId: 'publish' } },
      answer: { requestId: 'q1', asked: { requestId: 'publish', refusal } },
    };
    const late: Given = { ...publish, answer: { requestId: 'publish', refusal, repeated: true } };
    const again: Given = { ...publish, command: { ...publish.command, requestId: 'publish-2' } };
    const sale = [asked, late, again, late, buy('o1', '1A', { to: 1 })];
    expect(log(...sale.map(soon))).toBe(undefined);
  });

  it('ReplayAgrees: knows that an order is forgotten a day after its end, and not while it is live (seed 515)', () => {
    const forgotten = (id: string): Given => ({
      command: soon(buy(id, '1A')).command,
      answer: { requestId: id, refusal: { reason: 'REQUEST_EXPIRED' } },
    });
    const sale = [publish, buy('o1', '1A'), refund('r1', 'o1', '1A'), buy('o2', '1A')];
    expect(log(...sale.map(soon))).toBeUndefined();
    expect(world.see(applied(9, DAY_MS, [forgotten('o1')]))).toBe('ReplayAgrees');
    expect(world.see(applied(10, DAY_MS + 9, [forgotten('o1')]))).toBeUndefined();
    expect(world.see(applied(11, DAY_MS + 9, [forgotten('o2')]))).toBe('ReplayAgrees');
  });

  it('ReplayAgrees: lets a payment miss an order only a day after its end (seed 1798638620)', () => {
    const sale = [publish, buy('o1', '1A'), refund('r1', 'o1', '1A'), buy('o2', '1A')];
    expect(log(...sale.map(soon))).toBeUndefined();
    expect(world.see(applied(9, DAY_MS, [missed('o1')]))).toBe('ReplayAgrees');
    expect(world.see(applied(10, DAY_MS + 9, [missed('o1')]))).toBeUndefined();
    expect(world.see(applied(11, DAY_MS + 9, [missed('o2')]))).toBe('ReplayAgrees');
  });

  it('ReplayAgrees: finds that an order with a pending refund is gone', () => {
    const { command } = missed('o1');
    expect(log(...[publish, buy('o1', '1A'), refund('r1', 'o1', '1A')].map(soon))).toBeUndefined();
    expect(world.see(applied(10, DAY_MS + 9, [{ command, answer: {} }]))).toBeUndefined();
    expect(world.see(applied(11, DAY_MS + 9, [missed('o1')]))).toBe('ReplayAgrees');
  });
});
