import { expect, it } from 'vitest';
import { matchesTrainLoosely, matchingTrains } from './train-names.js';

it.each(['C2909', 'c2912', 'c 2909', 'C-2912', 'c2909/c2912', 'Ｃ２９０９'])(
  'C2909/C2912 is meant by %s',
  (asked) => expect(matchesTrainLoosely('C2909/C2912', asked)).toBe(true),
);

it.each(['', ' ', '2909', 'C29', 'C29091'])('C2909/C2912 does not match "%s"', (asked) =>
  expect(matchesTrainLoosely('C2909/C2912', asked)).toBe(false),
);

it('an exact match takes precedence over approximate matches', () => {
  const called = (asked: string) => matchingTrains(['ic1', 'IC1/IC2', 'IC 3'], asked, (train) => train);
  expect(called('IC1')).toEqual(['IC1/IC2']);
  expect(called('Ic1')).toEqual(['ic1', 'IC1/IC2']);
  expect(called('ic3')).toEqual(['IC 3']);
});
