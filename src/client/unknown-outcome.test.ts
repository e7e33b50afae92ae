import { describe, expect, it } from 'vitest';
import { RailkvError } from '../proto/errors.js';
import { refusalError } from './unknown-outcome.js';

describe('the error of a refusal', () => {
  it('has no stack where a train is sold out, and leaves the application its stacks', () => {
    const { stackTraceLimit } = Error;
    const error = refusalError({ reason: 'SOLD_OUT', message: 'too few seats' }, 'r1');
    expect(error).toBeInstanceOf(RailkvError);
    expect(error).toMatchObject({ reason: 'SOLD_OUT', metadata: { requestId: 'r1' } });
    expect(error.stack).toMatch(/^\w*Error: too few seats$/);
    expect(Error.stackTraceLimit).toBe(stackTraceLimit);
  });

  it('says where it was thrown where the caller may have made a mistake', () => {
    expect(refusalError({ reason: 'CLASS_NOT_FOUND' }, 'r1').stack).toContain('unknown-outcome.test');
  });
});
