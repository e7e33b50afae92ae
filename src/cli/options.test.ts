import { Command } from '@commander-js/extra-typings';
import { expect, it } from 'vitest';
import { aliasOption } from './options.js';

it('an alias sets the value of its option, and is not listed in the help', () => {
  const command = () => aliasOption(new Command().option('--rate <n>', 'a rate', '0'), '--old', '--rate');
  const rateOf = (...args: string[]): unknown =>
    command().parse(args, { from: 'user' }).getOptionValue('rate');
  expect([rateOf(), rateOf('--rate', '1'), rateOf('--old', '2'), rateOf('--old=3')]).toEqual([
    '0',
    '1',
    '2',
    '3',
  ]);
  expect(command().helpInformation()).not.toContain('--old');
});
