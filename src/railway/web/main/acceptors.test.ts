import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { ACCEPTORS, addAcceptors } from './acceptors.js';

it('accepts many waiting connections in one turn of the event loop', async () => {
  let accepted = 0;
  const server = createServer((socket) => {
    accepted += 1;
    socket.destroy();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  for (const each of [server, ...(await addAcceptors(server, 511))]) onTestFinished(() => void each.close());
  for (let n = 0; n < 300; n += 1) connect((server.address() as AddressInfo).port, '127.0.0.1').resume();
  let most = 0;
  for (let before = 0; before < 300; before = accepted) {
    await nextTurn();
    most = Math.max(most, accepted - before);
  }
  expect(most).toBeGreaterThan(ACCEPTORS);
});

it.each([undefined, { of: 'another kind' }])(
  'adds no listener if the private handle is %j',
  async (_handle) => {
    expect(await addAcceptors({ _handle } as unknown as Server, 511)).toEqual([]);
  },
);
