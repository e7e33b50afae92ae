import { describe, expect, it } from 'vitest';
import type { pb } from '../../proto/index.js';
import { NO_CONTACT } from '../../proto/order-reports.js';
import type { ListOutboxOptions, OutboxTask } from '../ledger/ledger-api.js';
import type { Order } from '../types/ticket-types.js';
import { Messages } from './messages.js';
import type { ServiceCalls } from './service-calls.js';

/** Orders whose first message was given up. The service delivers the message of an order if `arrives` says so. */
function deadLetters(count: number, arrives: (order: number) => boolean, unanswered?: string[]) {
  const untold = [
    { revision: 1, failure: 'e-mail: 554' },
    { revision: 2, failure: NO_CONTACT },
  ];
  const tasks = new Map<string, OutboxTask>();
  for (let at = 0; at < count; at += 1) {
    const order = { reference: `o${at}`, untold } as unknown as Order;
    tasks.set(`o${at}#1`, { kind: 'messages', buyer: 'alice', order, sinceMs: 1 + Math.floor(at / 7) });
  }
  const asked: pb.ResendRequest.$Properties[] = [];
  const ask = async (_: unknown, request: pb.ResendRequest.$Properties) => {
    const id = request.id ?? '';
    asked.push(request);
    const hasArrived = arrives(Number.parseInt(id.slice(1), 10)) && tasks.delete(id);
    return { id, state: hasArrived ? 'told' : 'given up' };
  };
  const listOutbox = async ({ fromMs = 0, limit }: ListOutboxOptions = {}) => ({
    orders: [...tasks.values()].filter(({ sinceMs }) => sinceMs >= fromMs).slice(0, limit),
    waiting: 0,
    givenUp: tasks.size,
    ...(unanswered && { unanswered }),
  });
  const messages = new Messages({ ask: ask as ServiceCalls['ask'] }, { listOutbox });
  const resend = async (): Promise<string[]> => {
    const states: string[] = [];
    for await (const { state } of messages.resendGivenUp()) states.push(state);
    return states;
  };
  return { tasks, asked, resend };
}

describe('resending all given-up messages', () => {
  it('tries each once, even behind more than a page of messages that fail again', async () => {
    const { tasks, asked, resend } = deadLetters(2_500, (order) => order >= 1_200);
    const states = await resend();
    expect([states.length, new Set(asked.map(({ id }) => id)).size, tasks.size]).toEqual([
      2_500, 2_500, 1_200,
    ]);
    expect(asked[0]).toEqual({ id: 'o0#1', buyer: 'alice', onlyFailed: true });
  });

  it('resends those that it can, and then reports a node that did not list its own', async () => {
    const { tasks, resend } = deadLetters(3, () => true, ['n2']);
    await expect(resend()).rejects.toThrow('n2 did not respond');
    expect(tasks.size).toBe(0);
  });
});
