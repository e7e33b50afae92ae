import { html as honoHtml } from 'hono/html';
import { expect, test } from 'vitest';
import { bytesOf, embed, html } from './html.js';

test('the tag escapes and omits the same values as the tag of hono', () => {
  const values = [`<a href="x">'&'</a>`, 0, 1.5, true, false, null, undefined, ['<', [2, false]]];
  for (const value of values) expect(html`<p>${value}</p>`.markup).toBe(String(honoHtml`<p>${value}</p>`));
});

test('nested markup is escaped only once', () => {
  expect(html`${html`<b>${'&'}</b>`}${embed(honoHtml`<i>${'&'}</i>`)}`.markup).toBe(
    '<b>&amp;</b><i>&amp;</i>',
  );
});

test.each([1, 87_381, 87_382])(
  'a page of %i wide characters keeps its bytes after the next page',
  (count) => {
    const text = '€'.repeat(count);
    const bytes = bytesOf(html`${text}`);
    bytesOf(html`next`);
    expect(bytes.equals(Buffer.from(text))).toBe(true);
  },
);
