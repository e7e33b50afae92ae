import { expect, test } from 'vitest';
import { VirtualClock } from '../testing/virtual-clock.js';
import { Hedging } from './hedging.js';

function attempts(mayLeave: boolean) {
  const clock = new VirtualClock();
  const hedging = new Hedging<string>(clock, 100, () => mayLeave);
  const attempt = (ms: number, result: string | Error): Promise<string> =>
    clock.run(
      hedging.attempt(
        'a.test:1',
        true,
        () =>
          new Promise((resolve, reject) =>
            clock.after(ms, () => (result instanceof Error ? reject(result) : resolve(result))),
          ),
      ),
    );
  return attempt;
}

test('the success of an attempt that was left behind completes the call', async () => {
  const attempt = attempts(true);
  await expect(attempt(120, 'first')).rejects.toMatchObject({ reason: 'UNREACHABLE' });
  expect(await attempt(90, 'second')).toBe('first');
});

test('the error of an attempt that was left behind is ignored', async () => {
  const attempt = attempts(true);
  await expect(attempt(120, new Error('sold out'))).rejects.toMatchObject({ reason: 'UNREACHABLE' });
  expect(await attempt(90, 'second')).toBe('second');
});

test('a call that may not leave its attempt waits for it', async () => {
  expect(await attempts(false)(5_000, 'first')).toBe('first');
});
