import { describe, expect, it } from 'vitest';
import { documentEnding, normalizeDocument, PassengerKey } from './passenger-document.js';
import { passengerIdRefusal } from './passenger-id.js';

describe('a document number', () => {
  it.each([
    'e1234567x',
    ' E123 4567 X\n',
    'Ｅ１２３４５６７ｘ',
    'E123-4567–(X)',
    'E123\u200b4567\u3000X',
    'E.123/4567·X',
    'E۱۲۳۴۵۶۷X',
    'E١٢٣٤٥٦٧X',
    'E१२३४५६७X',
  ])('is the same when it is typed as %j', (typed) => expect(normalizeDocument(typed)).toBe('E1234567X'));

  it.each(['', '1 2 3 4', '1'.repeat(33), `12345${' '.repeat(200)}`, '<b>12345', '1234~5678', '12345\u0000'])(
    'is invalid as %j',
    (typed) => expect(normalizeDocument(typed)).toBeUndefined(),
  );
});

describe('a derived passenger id', () => {
  const key = new PassengerKey('salt', 'secret');

  it('never changes, because stored tickets have it', () => {
    expect(key.idOf('E1234567X')).toBe('567X~2c5621ecf613e2cf8967f492');
  });

  it('depends on the whole number, the salt and the secret', () => {
    const others = [new PassengerKey('salt', ''), new PassengerKey('pepper', 'secret')];
    const ids = [key.idOf('F1234567X'), ...[key, ...others].map((each) => each.idOf('E1234567X'))];
    expect(new Set(ids).size).toBe(4);
  });

  it.each([
    ['E1234567X', '567X'],
    ['军字第2001988号', '988号'],
    ['12345𠀀', '345𠀀'],
  ])('of %s shows the ending %s, and is accepted in a purchase', (typed, ending) => {
    const passengerId = key.idOf(normalizeDocument(typed) ?? '');
    expect(documentEnding(passengerId)).toBe(ending);
    expect(passengerIdRefusal([{ passengerId }])).toBeUndefined();
  });

  it('differs from an id that a program has chosen', () => {
    expect(['P1001', 'E1234567X', '567X~abc'].map(documentEnding)).toEqual([undefined, undefined, undefined]);
  });
});
