/** Faulty parsers, each of which the fuzzer must notice. They accept their sample. */
import { sample, type TargetFactory } from './target.js';

const VALID = Buffer.from('a valid input\n');

const faulty =
  (fault: () => unknown): TargetFactory =>
  () => ({
    samples: [sample('text', VALID, (input) => input.equals(VALID) || fault())],
    isRefusal: () => false,
  });

export const TARGETS = {
  throws: faulty(() => JSON.parse('')),
  loops: faulty(() => /^(a+)+$/.test(`${'a'.repeat(60)}b`)),
  grows: faulty(() => {
    for (const kept: number[][] = []; ;) kept.push(Array.from({ length: 10_000 }, () => 0.5));
  }),
  crashes: faulty(() => new Promise(() => setImmediate(() => JSON.parse('')))),
  waits: faulty(() => new Promise(() => {})),
};
