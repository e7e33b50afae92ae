import { expect, it, vi } from 'vitest';
import { silentLogger } from '../env/env.js';
import { RailkvError } from '../proto/errors.js';
import { failureOf } from './failure.js';

it('an internal error is logged, and the client gets INTERNAL without the details', () => {
  const error = vi.fn();
  const failure = failureOf(
    new TypeError('row 7 of alice is odd'),
    { ...silentLogger, error },
    { path: '/x' },
  );
  expect(failure).toMatchObject({ reason: 'INTERNAL' });
  expect(failure.message).not.toMatch(/alice/);
  expect(error).toHaveBeenCalledExactlyOnceWith(
    expect.objectContaining({ path: '/x', err: expect.any(TypeError) }),
    expect.any(String),
  );
});

it('a RailkvError is passed on unchanged and is not logged', () => {
  const error = vi.fn();
  const refusal = new RailkvError('SOLD_OUT', 'no seat is left');
  expect(failureOf(refusal, { ...silentLogger, error })).toMatchObject({
    reason: 'SOLD_OUT',
    message: 'no seat is left',
  });
  expect(error).not.toHaveBeenCalled();
});
