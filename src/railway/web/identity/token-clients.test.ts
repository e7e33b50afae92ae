import { expect, it } from 'vitest';
import { NodeClock, VirtualTime } from '../../../../test/sim/virtual-clock.js';
import type { RailkvClient } from '../../../client/index.js';
import { CLIENTS_MAX, IDLE_MS, TokenClients } from './token-clients.js';

function pool() {
  const time = new VirtualTime();
  const [opened, closed]: [string[], string[]] = [[], []];
  const connect = async (token: string): Promise<RailkvClient> => {
    opened.push(token);
    if (token === 'bad') throw new Error('refused');
    return { close: async (): Promise<void> => void closed.push(token) } as RailkvClient;
  };
  return { time, opened, closed, clients: new TokenClients(connect, new NodeClock(time)) };
}

it("reuses a token's client until it is idle, and does not keep a failure to connect", async () => {
  const { time, opened, closed, clients } = pool();
  for (const token of ['a', 'b', 'a', 'bad', 'bad']) await clients.use(token, () => {}).catch(() => {});
  expect([opened, closed]).toEqual([['a', 'b', 'bad', 'bad'], []]);
  await time.runUntil(time.nowMs + 2 * IDLE_MS, () => false);
  expect(closed.sort()).toEqual(['a', 'b']);
});

it('makes room by closing an idle client, and never one that is in use', async () => {
  const { closed, clients } = pool();
  const forever = (): Promise<void> => new Promise(() => {});
  for (let at = 1; at < CLIENTS_MAX; at++) void clients.use(`busy-${at}`, forever);
  await clients.use('idle', () => {});
  void clients.use('last', forever);
  await expect(clients.use('extra', () => {})).rejects.toMatchObject({ reason: 'SERVER_BUSY' });
  expect(closed).toEqual(['idle']);
});
