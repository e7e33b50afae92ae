/** Fails each test during which the SDK throws a reason that the reference of the call does not list. */
import { tracingChannel } from 'node:diagnostics_channel';
import { afterEach, beforeAll, expect } from 'vitest';
import type { TracedCall } from '../src/client/index.js';
import { noteError, takeUnlistedReasons } from './sim/listed-reasons.js';

const { error: errors } = tracingChannel<TracedCall>('railkv');
const note = (message: unknown): void =>
  noteError((message as TracedCall).operation, (message as TracedCall).error);

beforeAll(() => {
  // The SDK's own tests make fake nodes respond with arbitrary reasons.
  if (expect.getState().testPath?.includes('/src/client/')) return;
  errors.subscribe(note);
  return () => void errors.unsubscribe(note);
});

afterEach(() => {
  const unlisted = takeUnlistedReasons();
  if (unlisted.length > 0)
    throw new Error(`${unlisted.join('\n')}\nAdd it to the call's @throws, and run npm run docs.`);
});
