import { describe, expect, it } from 'vitest';
import { Catalogue } from './station-catalogue.js';

const branch = (servedUntil?: string) => [
  { code: 'F', name: 'Newtown', ...(servedUntil && { servedUntil }) },
];
const codes = (catalogue: Catalogue, text: string, wider = false) =>
  catalogue.find(text, wider).map(({ station }) => station.code);

function railway(): Catalogue {
  const catalogue = new Catalogue();
  catalogue.enter('main', '', [{ code: 'D', name: 'Newtown', servedUntil: '2031-01-01' }]);
  catalogue.enter('branch', '', branch('2030-01-01'));
  return catalogue.on('2030-01-02');
}

describe('a closed station', () => {
  it('is not suggested and is no namesake, but keeps its name and its lines', () => {
    const catalogue = railway();
    expect(catalogue.suggest('New', 9).map(({ code }) => code)).toEqual(['D']);
    expect(catalogue.near('Newtowm').map(({ code }) => code)).toEqual(['D']);
    expect(catalogue.shown(catalogue.station('D')!).sharedNames).toBeUndefined();
    expect(catalogue.findAll(['F'], false)).toMatchObject([
      { station: { name: 'Newtown', sharedNames: ['Newtown'], closed: true }, lines: ['branch'] },
    ]);
    expect(catalogue.lines().map((line) => catalogue.isWithdrawn(line))).toEqual([true, false]);
  });

  it.each(['2030-06-01', undefined])('returns with a registration until %s', (until) => {
    const catalogue = railway();
    expect(catalogue.shown(catalogue.station('F')!).closed).toBe(true);
    expect(catalogue.enter('branch', '', branch(until)).line).toBe(true);
    expect(catalogue.shown(catalogue.station('F')!).closed).toBeUndefined();
  });

  it('does not result from an import of earlier dates', () => {
    const catalogue = railway().on('2030-01-01');
    expect(catalogue.enter('branch', '', branch('2029-01-01')).line).toBe(false);
    expect(catalogue.suggest('New', 9)).toHaveLength(2);
  });
});

describe('a former name', () => {
  it('finds its station until another station has it as a name or translation', () => {
    const catalogue = new Catalogue();
    catalogue.enter('l', '', [{ code: 'A', name: 'Λάρισα', also: ['Athens', 'Central'] }]);
    expect(codes(catalogue, 'Athens')).toEqual(['A']);
    catalogue.enter('l', '', [
      { code: 'B', name: 'Αθήνα', also: ['Athens'], translations: [{ language: 'en', text: 'Athens' }] },
      { code: 'C', name: 'Central' },
    ]);
    for (const wider of [false, true]) {
      expect(codes(catalogue, 'athens', wider)).toEqual(['B']);
      expect(codes(catalogue, 'Central', wider)).toEqual(['C']);
    }
    expect(catalogue.suggest('Athens', 9)[0]?.code).toBe('B');
  });
});
