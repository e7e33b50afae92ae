/** Runs the suites that need roles, on a secure cluster of one node. They use different dates and keys. */
import { describe } from 'vitest';
import { shareCluster } from './shared-cluster.js';

shareCluster(() => ({ secure: true, web: { plainKeys: true } }));

describe('docs/keys.md', async () => void (await import('./keys-manual.suite.js')));
describe('staff', async () => void (await import('./staff.suite.js')));
describe('a waiting room', async () => void (await import('./waiting-room.suite.js')));
