import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { shellWord } from './shell-word.js';
import { splitCommands } from './suggested-commands.js';

const commandsIn = (text: string): string[] =>
  splitCommands(text).flatMap((passage) => (passage.isCommand ? passage.text : []));

/** Text that is made of the characters and words that matter to a shell or to the parser. */
const awkward = fc
  .array(
    fc.constantFrom(
      ' ',
      "'",
      '"',
      '\\',
      '$',
      '`',
      ';',
      ',',
      '(',
      ')',
      '|',
      '&',
      '>',
      '*',
      '\n',
      '\r',
      '#',
      'a',
      '北',
      'railkv x ',
      '$(echo b)',
    ),
  )
  .map((parts) => parts.join(''));

describe('the commands in a next step', () => {
  it.each([
    [
      'start it: railkv serve --node n2; if it is lost: railkv node decommission north --lost',
      ['railkv serve --node n2', 'railkv node decommission north --lost'],
    ],
    ['must not come back: railkv recover plan --lost n1,n2', ['railkv recover plan --lost n1,n2']],
    [
      'check it (railkv group show 3); then compare: railkv group show 1, railkv group show 2',
      ['railkv group show 3', 'railkv group show 1', 'railkv group show 2'],
    ],
    ['list the rows with railkv fares check, and correct them', ['railkv fares check']],
    ['find them: railkv store audit on copies of the directories; then wait', []],
    ['check it: railkv payments, and the log of railkv services', ['railkv payments']],
    ['free some space on /var/lib/railkv data', []],
  ])('are found in "%s"', (text, commands) => {
    expect(commandsIn(text)).toEqual(commands);
  });

  it('keep a quoted word whole, whatever it contains', async () => {
    await fc.assert(
      fc.property(awkward, (name) => {
        fc.pre(!name.endsWith(',')); // A final comma needs no quotes, and is read as the end of a clause.
        const command = `railkv room end ${shellWord(name)} --yes`;
        expect(commandsIn(`end it: ${command}; then wait`)).toEqual([command]);
      }),
    );
  });

  it('lose no text, and run nothing but railkv, even if the text was not quoted', async () => {
    const texts = (await fc.sample(awkward, { numRuns: 2_000 })).map((text) => `fix it: railkv x ${text}`);
    for (const text of texts)
      expect(
        splitCommands(text)
          .map((passage) => passage.text)
          .join(''),
      ).toBe(text);
    const commands = texts.flatMap(commandsIn);
    expect(commands.length).toBeGreaterThan(50);
    // The shell prints one dot for each command, and exits if anything else fails.
    const input = ['railkv() { printf .; }', ...commands].join('\n');
    expect(execFileSync('bash', ['-e', '-r'], { input, encoding: 'utf8' })).toBe('.'.repeat(commands.length));
  });
});
