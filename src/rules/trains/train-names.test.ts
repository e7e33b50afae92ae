import { expect, it } from 'vitest';
import { beginsTrainName, isCalled, matchingTrains, type NamedTrain } from './train-names.js';

const named = (train: string, trainName?: string): NamedTrain => ({ run: { train }, trainName });

it.each(['C2909', 'c2912', 'c 2909', 'C-2912', 'c2909/c2912', 'Ｃ２９０９'])(
  'C2909/C2912 is meant by %s',
  (typed) => expect(isCalled(named('C2909/C2912'), typed)).toBe(true),
);

it.each(['', ' ', '2909', 'C29', 'C29091', 'C2909C2912'])('C2909/C2912 does not match "%s"', (typed) =>
  expect(isCalled(named('C2909/C2912'), typed)).toBe(false),
);

it.each(['wk_0800', 'Côte Bleue', 'cote bleue', 'Côte Bleue (wk_0800)'])(
  'a train with a display name is meant by %s',
  (typed) => expect(isCalled(named('wk_0800', 'Côte Bleue'), typed)).toBe(true),
);

it('a list finds a train by the beginning of any of its names', () => {
  const finds = (typed: string): boolean => beginsTrainName(named('K1/K2/t4', 'Côte'), typed);
  expect(['', 'k', 'K2', 'cot', 'Côte 08:00', 'ote'].map(finds)).toEqual([
    true,
    true,
    true,
    true,
    true,
    false,
  ]);
});

it('an exact id wins, and then an exact number or name', () => {
  const all = [
    named('ic1'),
    named('IC1/IC2'),
    named('IC 3'),
    named('D6'),
    named('D6/t2', 'D6'),
    named('t', 'IC2'),
  ];
  const called = (typed: string): string[] => matchingTrains(all, typed).map(({ run }) => run.train);
  expect(called('D6')).toEqual(['D6']);
  expect(called('d6')).toEqual(['D6', 'D6/t2']);
  expect(called('IC1')).toEqual(['IC1/IC2']);
  expect(called('IC2')).toEqual(['IC1/IC2', 't']);
  expect(called('Ic1')).toEqual(['ic1', 'IC1/IC2']);
  expect(called('ic3')).toEqual(['IC 3']);
});

it.each([
  ['EC 172', ['EC 172 Hungaria', 'EC 1721 Other'], ['EC 172 Hungaria']],
  ['ec172', ['EC 172 Hungaria', 'EC 172'], ['EC 172']],
  ['EC 172', ['EC 172 Hungaria', 'EC 172 Vindobona'], ['EC 172 Hungaria', 'EC 172 Vindobona']],
  ['EC 17', ['EC 172 Hungaria'], []],
  ['S 1', ['S 1 4711'], []],
])('finds a train by the number %s before its name, among %j', (typed, trains, found) => {
  const all = trains.map((train) => ({ run: { train } }));
  expect(matchingTrains(all, typed).map(({ run }) => run.train)).toEqual(found);
});
