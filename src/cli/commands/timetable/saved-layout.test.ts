/** Tests that an import continues with the seats that `railkv start` gave to the trains of the same cluster. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeFeed } from '../../../railway/timetable/testing/feeds.js';
import { FakeTerminal } from '../../testing/fakes.js';
import { type FeedWindow, RollingWindow } from '../start/rolling-window.js';
import { layoutFor } from './saved-layout.js';

const NODE = "{ id: n1, peer: '127.0.0.1:7101', client: '127.0.0.1:7201', http: '127.0.0.1:7301' }";
const CLUSTER = `cluster: { name: test, replicas: 1, ackQuorum: 1 }\ninsecure: true\ndataDirectory: data\nnodes: [${NODE}]\n`;
const FEED = {
  path: 'feed',
  days: 7,
  timezone: 'UTC',
  firstDate: '2026-12-01',
  shiftDays: 0,
  layout: '/seats.yaml',
};

it.each<[string, FeedWindow | 'sample' | undefined, Parameters<typeof layoutFor>[0], string | undefined]>([
  ['the saved layout', FEED, {}, '/seats.yaml'],
  ['the saved layout for an address of the same cluster', FEED, { cluster: 'localhost:7201' }, '/seats.yaml'],
  ['the layout that is given', FEED, { layout: 'own.yaml' }, 'own.yaml'],
  ['the default for another cluster', FEED, { cluster: '127.0.0.1:9201' }, undefined],
  ['the default beside the sample', 'sample', {}, undefined],
  ['the default if start has not run', undefined, {}, undefined],
  ['the default without a cluster file', FEED, { config: 'missing.yaml' }, undefined],
])('uses %s', (_what, feed, values, layout) => {
  const folder = writeFeed({ 'cluster.yaml': CLUSTER });
  const [data, terminal] = [join(folder, 'data'), new FakeTerminal()];
  mkdirSync(data);
  if (feed !== undefined) new RollingWindow({ data, sample: undefined, terminal }).adopt('test-1', feed);
  const config = join(folder, 'cluster.yaml');
  expect(layoutFor({ config, ...values }, { terminal, note: () => undefined })).toBe(layout);
});
