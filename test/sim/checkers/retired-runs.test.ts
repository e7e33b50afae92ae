/** Tests `RetiredRuns` with logs that do and do not remember a retired run. */
import { beforeEach, describe, expect, it } from 'vitest';
import { RetiredRuns } from './retired-runs.js';
import { buy, entriesOf, type Given, publish, RUN, worldWith } from './sample-log.js';
import type { FakeWorld } from './testing.js';

let world: FakeWorld;

beforeEach(() => {
  world = worldWith((fail) => [new RetiredRuns(fail)]);
});

const log = (...commands: readonly Given[]): string | undefined => world.see(...entriesOf(...commands));

const seal: Given = { command: { requestId: 's', seal: { run: RUN } }, answer: {} };
const retire: Given = { command: { requestId: 'r', retire: { run: RUN } }, answer: {} };
const abandoned: Given = {
  command: { requestId: 'q', getOutcome: { run: RUN, askedRequestId: 'o1' } },
  answer: { asked: { refusal: { reason: 'ABANDONED' } } },
};
const refused = ({ command }: Given, reason = 'RUN_RETIRED'): Given => ({
  command,
  answer: { refusal: { reason } },
});

describe('RetiredIsRemembered', () => {
  it('accepts repeated steps of archiving, and RUN_RETIRED for all else', () => {
    const later = [abandoned, publish, seal].map((given) => refused(given));
    expect(log(publish, refused(seal, 'RUN_IN_USE'), seal, seal, retire, retire, ...later)).toBeUndefined();
  });

  it.each([
    ['an order of a retired run that is reported as abandoned', [seal, retire, abandoned]],
    ['a retired run that is reported as unknown', [seal, retire, refused(buy('o1', '1A'), 'RUN_NOT_FOUND')]],
    ['a retired run that is published again', [seal, retire, publish]],
    ['a sale on a sealed run', [seal, buy('o1', '1A')]],
    ['a run that is retired without a seal', [retire]],
    ['a run on sale that is reported as retired', [refused(buy('o1', '1A'))]],
  ])('finds %s', (_, commands) => {
    expect(log(publish, ...commands)).toBe('RetiredIsRemembered');
  });
});
