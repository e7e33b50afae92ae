import { expect, it } from 'vitest';
import { silentLogger } from '../../env/env.js';
import { allowLongDeadlines } from './long-deadlines.js';

it('warns only if grpc-js lacks the private method', () => {
  const warnings: unknown[] = [];
  const log = { ...silentLogger, warn: (_: unknown, message: string) => void warnings.push(message) };
  allowLongDeadlines(log);
  expect(warnings).toEqual([]);
  allowLongDeadlines(log, Object.create(null));
  expect(warnings).toEqual([expect.stringContaining('unsupported version of grpc-js')]);
});
