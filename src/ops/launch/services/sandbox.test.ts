import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { testEnv } from '../../../edge/grpc/testing.js';
import { openSandbox } from './sandbox.js';
import type { ServicesValues } from './settings.js';

it.each<[ServicesValues, string]>([
  [{}, 'sample-rules.yaml'],
  [{ trialFares: 'feed' }, 'sample-rules.yaml'],
  [{ fares: 'tariff' }, 'high-limits.yaml'],
])('the sandbox adds reduced fares only to invented ones: %j gets %s', async (fares, rules) => {
  const given = { ...fares, bank: 'http://127.0.0.1:1', passengerKeyFrom: 'key' };
  const { values } = await openSandbox(given, undefined, 'examples', testEnv);
  expect(basename(values.rules ?? '')).toBe(rules);
});
