/** Checks the SDK's batch size against the node's limit. It is here because it needs both the client's and the server's code. */
import { expect, it } from 'vitest';
import { BATCH_REQUESTS_MAX } from '../../src/client/delivery/shared-stream.js';
import { LIMITS } from '../../src/server/config/limits.js';

it('a node accepts the SDK’s largest batch under any configuration', () => {
  expect(LIMITS.batchCommands.min).toBe(BATCH_REQUESTS_MAX);
});
