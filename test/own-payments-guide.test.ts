/** The guide to own payments shows the code that the tests and the campaign run. */
import { expect, it } from 'vitest';
import { codeBlocks, readPage } from './markdown.js';

/** Removes the white space and the trailing commas, which depend on the indentation. */
const bare = (code: string): string => code.replaceAll(/\s+/g, '').replaceAll(/,(?=[)}])/g, '');

it('takes each snippet from the example', () => {
  const source = ['backend', 'restore', 'main']
    .map((name) => bare(readPage(`examples/own-payments/${name}.ts`)))
    .join();
  const snippets = codeBlocks(readPage('docs/own-payments.md')).map(({ code }) => code);
  expect(snippets.length).toBeGreaterThan(4);
  expect(snippets.filter((code) => !source.includes(bare(code)))).toEqual([]);
});
