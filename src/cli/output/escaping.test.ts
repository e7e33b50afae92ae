import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { describe, expect, it } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { buildProgram, runCli } from '../program.js';
import { each, FakeTerminal, runWith } from '../testing/fakes.js';
import { coloursFor } from './colour.js';
import { renderFacts, renderTable } from './table.js';

const HOSTILE = 'a\u001b]0;title\u0007\u001b[31m\u009b2J\u202e\rz';
const CONTROL = /(?![\n\t])[\p{Cc}\p{Bidi_Control}]/u;

const hostWith = (terminal: FakeTerminal) => ({
  terminal,
  connect: () => Promise.reject(new RailkvError('INVALID_REQUEST', `the reason is ${HOSTILE}`)),
  defaultCaller: () => 'tester',
  version: '0',
  main: '/nowhere/main.js',
});

const leaves = (command: CommandUnknownOpts, path: string[] = []): [string, CommandUnknownOpts][] =>
  command.commands.length === 0
    ? [[path.join(' '), command]]
    : command.commands.flatMap((child) => leaves(child, [...path, child.name()]));

const commands = leaves(await buildProgram(hostWith(new FakeTerminal()), () => {}));

/** Returns command lines that give hostile text to the arguments and options. Only clients of a cluster get as far as their work. */
function hostileLines(command: CommandUnknownOpts): string[][] {
  const refused = [`--${HOSTILE}`];
  if (!command.options.some(({ long }) => long === '--timeout')) return [refused];
  const given = ({ long = '' }: { long?: string | undefined }) => [long, `/nowhere/${HOSTILE}`];
  const least = [
    ...command.registeredArguments.map(() => `/nowhere/${HOSTILE}`),
    ...command.options.filter(({ mandatory }) => mandatory).flatMap(given),
  ];
  const valued = command.options.filter(({ required, mandatory }) => required && !mandatory);
  return [refused, least, [...least, '-o', 'json'], [...least, ...valued.slice(0, 3).flatMap(given)]];
}

describe.each([false, true])('on a terminal: %s', (isTty) => {
  const terminalOf = () =>
    Object.assign(new FakeTerminal(), { outIsTty: isTty, errIsTty: isTty, env: { NO_COLOR: '1' } });

  it.each(commands)('railkv %s prints no control character', async (path, command) => {
    let printed = '';
    for (const line of hostileLines(command)) {
      const terminal = terminalOf();
      await runCli([...path.split(' '), ...line], hostWith(terminal));
      printed += terminal.stdout + terminal.stderr;
    }
    expect(printed).not.toBe('');
    expect(printed).not.toMatch(CONTROL);
  });

  it('stored text is escaped, except in the two outputs that are data for a pipe', async () => {
    const entry = { key: HOSTILE, value: Buffer.from(HOSTILE), revision: 1, asOf: {} };
    const kv = { scan: () => each([entry]), get: async () => entry } as never;
    const isRaw = async (...args: string[]) =>
      CONTROL.test((await runWith(['kv', ...args], { kv }, terminalOf())).stdout);
    expect([await isRaw('scan'), await isRaw('scan', '-o', 'json')]).toEqual([false, false]);
    expect([await isRaw('get', 'k'), await isRaw('scan', '--keys')]).toEqual([!isTty, !isTty]);
  });
});

it('a line break in a cell or a fact cannot forge a row', () => {
  const colours = coloursFor(false, {});
  expect(renderTable(['NAME', 'STATE'], [['a\nb  sold', 'held']], colours)).toBe(
    'NAME        STATE\na\\nb  sold  held\n',
  );
  expect(renderFacts([['reason', 'a\n  paid  yes']], colours, undefined)).toBe('  reason  a\\n  paid  yes\n');
});
