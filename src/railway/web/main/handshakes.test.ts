import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { TestAuthority } from '../../../../test/security/certificates.js';
import { SliceQueue } from '../../../edge/admission/slice-queue.js';
import { queueHandshakes } from './handshakes.js';

it('begins a handshake only in its slice, and closes the connection that a full queue displaces', async () => {
  const authority = new TestAuthority().node('n1');
  const { ca, cert, key } = authority.tls('peer-ca', 'n1.peer');
  authority.remove();
  const server = createServer({ cert, key }, (socket) => socket.end('served')).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  const slices: (() => void)[] = [];
  const queue = new SliceQueue(
    { monotonicMs: () => 0, soon: (step) => void slices.push(step), after: () => expect.unreachable() },
    1,
  );
  let refused = 0;
  queueHandshakes(server, queue, 600_000, () => refused++);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const outcomes = [1, 2].map(() =>
    once(connect({ host: '127.0.0.1', port, ca, checkServerIdentity: () => undefined }), 'data').then(
      String,
      () => 'closed',
    ),
  );
  expect([await Promise.race(outcomes), refused]).toEqual(['closed', 1]);
  slices.pop()?.();
  expect((await Promise.all(outcomes)).sort()).toEqual(['closed', 'served']);
});
