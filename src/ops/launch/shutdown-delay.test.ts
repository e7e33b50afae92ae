import { expect, it } from 'vitest';
import { shutdownDelayMs } from './shutdown-delay.js';

it('is 8 s unless it is set, or the process belongs to railkv start', () => {
  const environments = [{}, { RAILKV_SHUTDOWN_DELAY: '15s' }, { RAILKV_PARENT_PIPE: '1' }];
  expect(environments.map(shutdownDelayMs)).toEqual([8_000, 15_000, 0]);
  expect(() => shutdownDelayMs({ RAILKV_SHUTDOWN_DELAY: '15' })).toThrow('RAILKV_SHUTDOWN_DELAY is "15"');
});
