import { Command } from '@commander-js/extra-typings';
import { expect, it } from 'vitest';
import { shiftOption } from './commands/timetable/feed-options.js';
import type { CliHost } from './host.js';
import { invoke } from './invocation.js';
import { clusterOptions } from './options.js';
import { FakeTerminal } from './testing/fakes.js';

it('neither uses nor suggests the date of `start --as` as the caller', async () => {
  const root = new Command('railkv');
  clusterOptions(root.command('status'));
  const start = shiftOption(root.command('start'));
  start.parseOptions(['--as', 'tomorrow']);
  const terminal = new FakeTerminal();
  const host: CliHost = {
    terminal,
    connect: () => Promise.reject(new Error('the test has no cluster')),
    defaultCaller: () => 'tester',
    version: '0.0.0-test',
    main: '/nowhere/src/cli/main.js',
  };
  await invoke(
    host,
    start,
    false,
    ({ caller }) => Promise.resolve({ human: caller, json: undefined, next: 'railkv status' }),
    () => {},
  );
  expect([terminal.stdout, terminal.stderr]).toEqual(['tester', ' next: railkv status\n']);
});
