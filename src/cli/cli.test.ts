import { expect, it } from 'vitest';
import { examples } from './cli.js';

it('notes below the help fit 80 columns, and commands and lists in them stay as they are', () => {
  const long = 'money goes back to whoever paid it, '.repeat(4).trim();
  const lines = examples(['railkv a'], `${long}\nunless nobody did.\n\n  one  stays\ntwo  stays`).split('\n');
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
  expect(lines.join(' ')).toContain('whoever paid it, unless nobody did.');
  expect(lines.slice(-4, -1)).toEqual(['', '  one  stays', 'two  stays']);
});
