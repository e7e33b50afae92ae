import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatOrderReference, parseOrderReference, printedReference } from './order-reference.js';

const part = fc
  .string({ unit: 'grapheme', minLength: 1, maxLength: 20 })
  .filter((text) => Buffer.from(text).toString() === text);

describe('an order reference', () => {
  it('parses to the address it was made of, whatever its parts hold', async () => {
    await fc.assert(
      fc.property(part, part, part, (line, train, orderId) => {
        const address = { line, train, date: '2026-12-01', orderId };
        expect(parseOrderReference(formatOrderReference(address))).toEqual(address);
        expect(parseOrderReference(printedReference(formatOrderReference(address)))).toEqual(address);
      }),
    );
  });

  it('survives a shell: nothing in it needs quotes', () => {
    const reference = formatOrderReference({
      line: '京 沪',
      train: 'C1/C2',
      date: '2026-12-01',
      orderId: '$(x)`\'"',
    });
    expect(reference).not.toMatch(/[\s'"`$\\&|;<>()*?!#~]/);
    expect(reference).toContain('京');
  });

  it.each([
    ['Antelope Valley Line', 'Antelope Valley Line'],
    ["King's Lynn (A&B)", "King's Lynn (A&B)"],
    ['a/b 5%20', 'a%2Fb 5%2520'],
    [' a  b\u00a0c', '%20a%20%20b%C2%A0c'],
  ])('of the line "%s" is printed so that it can be typed', (line, printed) => {
    const reference = formatOrderReference({ line, train: '232', date: '2026-12-01', orderId: 'x' });
    expect(printedReference(reference)).toBe(`${printed}/232/2026-12-01/x`);
  });

  it('is rejected if it is malformed', () => {
    for (const text of [
      '',
      'G1',
      'a/b/c',
      'a/b/2026-1-1/c',
      '/b/2026-12-01/c',
      'a/b/2026-12-01/',
      'a/%/2026-12-01/c',
    ]) {
      expect(parseOrderReference(text)).toBeUndefined();
    }
  });
});
