/** Checks the client's batches against the node's limit, which no unit test of one folder can do. */
import { expect, it } from 'vitest';
import { BATCH_REQUESTS_MAX } from '../../src/client/delivery/shared-stream.js';
import { LIMITS } from '../../src/server/config/limits.js';

it('a node accepts the SDK’s largest batch under any configuration', () => {
  expect(LIMITS.batchCommands.min).toBe(BATCH_REQUESTS_MAX);
});
