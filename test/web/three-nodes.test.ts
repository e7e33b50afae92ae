/** Runs the suites that need a secure cluster of three nodes. The gateways come first, because they need all three. */
import { describe } from 'vitest';
import { shareCluster } from './shared-cluster.js';

shareCluster(() => ({ nodes: 3, secure: true }));

describe('a gateway', async () => void (await import('./gateway.suite.js')));
describe('monitoring', async () => void (await import('./console-cluster.suite.js')));
