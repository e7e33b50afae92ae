import { describe, expect, it } from 'vitest';
import { beginsWith, foldedSpellings, foldName } from './station-names.js';

describe('a folded name', () => {
  it.each([
    ['KÖLN HBF', 'koln hbf'],
    ['Ko\u0308ln-Hbf', 'koln hbf'],
    ['Ｋöｌｎ　Ｈｂｆ', 'koln hbf'],
    ['Frankfurt(Main)Hbf', 'frankfurt main hbf'],
    ["L'Aquila", 'l aquila'],
    ['Łódź Fabryczna', 'lodz fabryczna'],
    ['Йошкар-Ола', 'иошкар ола'],
    ['ガーラ湯沢', 'ガーラ湯沢'],
    ['เชียงใหม่', 'เชียงใหม่'],
    ['서울역', '서울역'],
  ])('of %s is %s', (name, folded) => {
    expect(foldName(name)).toBe(folded);
  });

  it('also has a spelling with two letters for an umlaut', () => {
    expect(foldedSpellings('Zürich HB')).toEqual(['zurich hb', 'zuerich hb']);
    expect(foldedSpellings('Bern')).toEqual(['bern']);
    expect(foldedSpellings('--')).toEqual([]);
  });

  it('is a prefix of another only at a word boundary, or in scripts without spaces', () => {
    expect(beginsWith('wien hbf', 'wien')).toBe(true);
    expect(beginsWith('wiener neustadt', 'wien')).toBe(false);
    expect(beginsWith('北京南', '北京')).toBe(true);
    expect(beginsWith('南京', '南')).toBe(false);
  });
});
