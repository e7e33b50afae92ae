import { readFileSync } from 'node:fs';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { describe, expect, it } from 'vitest';
import { EXIT } from '../proto/exit-codes.js';
import { buildProgram } from './program.js';
import { FakeTerminal, runWith } from './testing/fakes.js';

function leaves(
  command: CommandUnknownOpts,
  path: readonly string[] = [],
): { path: readonly string[]; command: CommandUnknownOpts }[] {
  if (command.commands.length === 0) return [{ path, command }];
  return command.commands.flatMap((child) => leaves(child, [...path, child.name()]));
}

const host = {
  terminal: new FakeTerminal(),
  connect: () => Promise.reject(new Error('not in this test')),
  defaultCaller: () => 'tester',
  version: '0',
  main: '',
};
const program = await buildProgram(host, () => {});

const names = leaves(program).map(({ path }) => path.join(' '));
/** The help omits `complete`, because only the completion scripts call it. */
const listed = program.commands.map((each) => each.name()).filter((name) => name !== 'complete');
const documentation = ['cli.md', 'reference/cli-json.md']
  .map((page) => readFileSync(new URL(`../../docs/${page}`, import.meta.url), 'utf8'))
  .join('');

describe('the command line', () => {
  it.each(names)('railkv %s teaches itself with an example', async (path) => {
    const ran = await runWith([...path.split(' '), '--help']);
    expect(ran.code).toBe(EXIT.ok);
    expect(ran.stdout).toContain(`$ railkv ${path}`);
  });

  it.each(names)('railkv %s is in the CLI guide or the JSON reference', (path) => {
    expect(documentation).toContain(`railkv ${path}`);
  });

  it.each([
    ['services', '--smpt=smtps://shop:hunter2@mail.example'],
    ['services', '--smtp-password=hunter2'],
    ['services', '--smtp', '--queue', 'nats://hunter2@queue.example'],
    ['services', '-o', 'smtps://shop:a@b/ hunter2@mail.example'],
    ['smtps://shop:hunter2@mail.example'],
  ])('does not repeat a password in the usage error of %s %s', async (...args) => {
    const { code, stdout, stderr } = await runWith(args);
    expect(code).toBe(EXIT.usage);
    expect(stdout + stderr).not.toContain('hunter2');
  });

  it('loads each command by its name, and no other with it', async () => {
    const own = program.commands
      .map((command) => command.name())
      .filter((name) => !name.startsWith('complet'));
    for (const name of own) {
      const { commands } = await buildProgram(host, () => {}, name);
      expect(commands.map((command) => command.name())).toEqual([name]);
    }
  });

  it('exits 2 on an unknown command, and suggests a similar one', async () => {
    const ran = await runWith(['qeury']);
    expect(ran.code).toBe(EXIT.usage);
    expect(ran.stderr).toContain('Did you mean query?');
  });

  it.each([
    ['help grop', "unknown command 'grop'", 'Did you mean group?'],
    ['group help whi', "unknown command 'whi'", 'Did you mean why?'],
    ['help help-me', "unknown command 'help-me'", ''],
  ])('says of railkv %s that there is no such command', async (line, unknown, meant) => {
    const ran = await runWith(line.split(' '));
    expect([ran.code, ran.stdout]).toEqual([EXIT.usage, '']);
    expect(ran.stderr).toContain(unknown);
    expect(ran.stderr).toContain(meant);
    expect(ran.stderr).not.toContain('Exit codes:');
  });

  it('shows the help of a command through the help command too', async () => {
    expect((await runWith(['help', 'group'])).stdout).toContain('Usage: railkv group');
    expect((await runWith(['group', 'help', 'why'])).stdout).toContain('Usage: railkv group why');
  });

  it('exits 2 instead of dropping the first value of a repeated option', async () => {
    const ran = await runWith(['kv', 'scan', '--limit', '1', '--limit', '2']);
    expect([ran.code, ran.stderr]).toEqual([EXIT.usage, expect.stringContaining('is given twice')]);
  });

  it('exits 2 when a needed option is missing', async () => {
    expect(await runWith(['query', '--from', 'a'])).toMatchObject({
      code: EXIT.usage,
      connectedWith: undefined,
    });
  });

  it('begins its help with the first steps, and names every command on one screen', async () => {
    const { stdout } = await runWith(['--help']);
    const lines = stdout.trimEnd().split('\n');
    expect(lines[0]).toBe('Begin here:');
    expect(lines.length).toBeLessThan(24);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect(stdout.split(/\s+/)).toEqual(expect.arrayContaining(listed));
  });

  it.each(['--help --all', '--all -h', 'help --all'])('describes every command for %s', async (line) => {
    const { code, stdout } = await runWith(line.split(' '));
    expect(code).toBe(EXIT.ok);
    for (const name of listed) expect(stdout).toMatch(new RegExp(`^  ${name}\\b.*  [A-Z]`, 'm'));
  });

  it.each(names)('railkv %s has examples that a reader of English can type', async (path) => {
    expect((await runWith([...path.split(' '), '--help'])).stdout).not.toMatch(/\$ railkv .*\p{Script=Han}/u);
  });

  it('exits 0 for the overview and the version', async () => {
    expect((await runWith(['--help'])).stdout).toContain('Exit codes:');
    expect(await runWith(['--version'])).toMatchObject({ code: EXIT.ok, stdout: '0.0.0-test\n' });
    expect(JSON.parse((await runWith(['version', '-o', 'json'])).stdout)).toMatchObject({
      railkv: '0.0.0-test',
    });
  });
});
