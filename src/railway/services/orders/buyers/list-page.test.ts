import { describe, expect, it } from 'vitest';
import { decodePage, EMPTY_PAGE, encodeArchivedPage, encodePage, type ListedOrder } from './list-page.js';

const ORDERS: ListedOrder[] = [
  { reference: 'a', placedMs: 1, end: 'exempt', waitUntilMs: 9 },
  { reference: 'b', placedMs: 2, end: 'dropped' },
  { reference: 'c', placedMs: 3 },
];
const STORED_ORDERS =
  '[{"reference":"a","placedMs":1,"end":"bought","waitUntilMs":9},{"reference":"b","placedMs":2,"end":"dropped"},{"reference":"c","placedMs":3}]';

describe('an exempt order', () => {
  const page = { ...EMPTY_PAGE, orders: ORDERS };

  it('is stored as "bought" on page 0', () => {
    const stored = `{"full":0,"orders":${STORED_ORDERS},"open":[],"droppedMs":[],"free":[]}`;
    expect(encodePage(page)).toBe(stored);
    const decoded = decodePage(Buffer.from(stored));
    expect(decoded).toStrictEqual(page);
    expect(decoded && encodePage(decoded)).toBe(stored);
  });

  it('is stored as "bought" on an archived page', () => {
    const stored = `{"orders":${STORED_ORDERS}}`;
    expect(encodeArchivedPage(ORDERS)).toBe(stored);
    expect(decodePage(Buffer.from(stored))).toStrictEqual(page);
  });
});
