import { expect, it } from 'vitest';
import { z } from 'zod';
import { DIAGNOSTICS_MAX } from './file-error.js';
import { FILE_LIMITS, statedLimit } from './file-limits.js';
import { parseYaml } from './yaml-file.js';

const read = (text: string): unknown => parseYaml(text, 'f.yaml', z.unknown());
const lines = (count: number, line: (at: number) => string): string =>
  Array.from({ length: count }, (_, at) => `${line(at)}\n`).join('');

it('accepts an anchor that is used a thousand times', () => {
  expect(read(`- &a [1]\n${lines(1_000, () => '- *a')}`)).toEqual(Array(1_001).fill([1]));
});

it.each([
  [
    'an unquoted wildcard',
    'a: 1\nhosts: [*.example]',
    "2:9: *.example is read as an alias, but no anchor &.example precedes it: if it is text, put it in quotes, as in '*.example'",
  ],
  ['an alias within its own value', 'a: &a\n  b: *a', '2:6: the alias *a is inside the value'],
  ['a duplicate key', 'a: { b: 1, b: 2 }', '1:12: this key is given twice'],
  ['a second document', 'a: 1\n---\nb: 2', '2:1: a second YAML document'],
  ['a merge of a number', '%YAML 1.1\n---\n<<: 5', '1:1: Merge sources must be maps'],
  ['deep brackets', '['.repeat(100_000), `1:67: ${statedLimit(FILE_LIMITS.yamlDepth)}`],
  [
    'aliases that nest deeply',
    `- &a0 1\n${lines(70, (at) => `- &a${at + 1} [*a${at}]`)}`,
    `65:9: ${statedLimit(FILE_LIMITS.yamlDepth)}`,
  ],
  [
    'aliases that double',
    `- &a0 1\n${lines(40, (at) => `- &a${at + 1} [*a${at}, *a${at}]`)}`,
    `17:15: ${statedLimit(FILE_LIMITS.yamlValues)}`,
  ],
  [
    'too many aliases',
    `- &a 1\n${lines(10_000, () => '- *a')}`,
    `10001:3: ${statedLimit(FILE_LIMITS.yamlAliases)}`,
  ],
])('refuses %s with its position', (_what, text, message) => {
  expect(() => read(text)).toThrow(`f.yaml:${message}`);
});

it('reports only the first of 20,000 unknown keys', () => {
  const text = lines(20_000, (at) => `key${at}: 1`);
  expect(() => parseYaml(text, 'f.yaml', z.strictObject({}))).toThrow(
    expect.objectContaining({
      diagnostics: expect.objectContaining({ length: DIAGNOSTICS_MAX }) as unknown,
    }) as Error,
  );
});
