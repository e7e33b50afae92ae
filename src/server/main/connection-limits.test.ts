import { expect, it } from 'vitest';
import { HTTP_CONNECTIONS_MAX } from '../../edge/http/http-server.js';
import { connectionLimits } from './connection-limits.js';

it.each([65_536, Infinity])('a limit of %d open files lowers no default', (limit) => {
  expect(connectionLimits(1_024, 3, limit)).toEqual({ clients: 1_024, peers: 1_024 });
});

it.each([512, 1_024, 4_096, 65_536])(
  'full listeners leave descriptors for the store under a limit of %d',
  (limit) => {
    const { clients, peers } = connectionLimits(65_536, 3, limit);
    const tables = limit / 5;
    expect(limit - clients - 2 * peers - HTTP_CONNECTIONS_MAX - tables).toBeGreaterThanOrEqual(128);
    expect(clients).toBeGreaterThan(limit / 4);
  },
);

it('the peers of a large cluster come before the clients', () => {
  expect(connectionLimits(1_024, 3, 1_024)).toEqual({ clients: 457, peers: 85 });
  expect(connectionLimits(1_024, 50, 1_024)).toEqual({ clients: 227, peers: 200 });
});
