/** Checks every railkv command that the manual, the help, the deployment's files and the messages suggest against the real CLI. */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { buildProgram } from '../../src/cli/program.js';
import { FakeTerminal } from '../../src/cli/testing/fakes.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { projectRoot } from '../cluster/project-root.js';
import { readPage } from '../markdown.js';
import { projectFiles } from '../project-files.js';
import { COMPUTED, commandsIn, type Suggestion } from './find-commands.js';

const connect = () => Promise.reject(new Error('not in this test'));
const program = await buildProgram(
  { terminal: new FakeTerminal(), connect, defaultCaller: () => '', version: '0', main: '' },
  () => {},
);

/** docs/reference/cli.md is generated from the help. */
const FILES = /\.(md|proto)$|^compose\.yaml$|^deploy\/|^src\/(?!.*(\.test\.|\/testing\/)).*\.ts$/;
const PLACEHOLDER = /^\[?[A-Z][A-Z_]+\b|^[A-Z]$|^\.\.\.$|…|COMPUTED/;
/** The commands run in an empty folder, without input or variables, and at a fixed date. */
const SURROUNDINGS =
  /does not exist|no such file|there is no (file|folder|cluster\.yaml)|cannot (be )?read|is not (set|a folder)|none are configured|end of JSON input|in the future/i;
const OMISSION = /missing|required|was given|was specified|^Usage:/;

function usageErrorsOf(suggestions: readonly Suggestion[]): string[] {
  const folder = temporaryFolder();
  const permission = ['--permission', '--experimental-permission'].find((flag) =>
    process.allowedNodeEnvironmentFlags.has(flag),
  );
  const script = join(projectRoot, 'dist/test/suggested/try-commands.js');
  try {
    const output = execFileSync(
      process.execPath,
      [permission!, '--allow-fs-read=*', '--allow-addons', '--no-warnings', script],
      {
        cwd: folder,
        env: {},
        input: JSON.stringify(suggestions.map(({ words }) => words)),
        maxBuffer: 2 ** 26,
      },
    );
    return JSON.parse(output.toString().split('\n').at(-1)!);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function isExcused({ words, isComplete }: Suggestion, message: string): boolean {
  if (/unknown (option|command) '(?![A-Z.])|cannot be used with/.test(message)) return false;
  if ((!isComplete || words.includes('...')) && OMISSION.test(message)) return true;
  // A computed word may stand for several options, or for none.
  if (words.some((word) => word.includes(COMPUTED))) return true;
  return SURROUNDINGS.test(message) || words.some((word) => PLACEHOLDER.test(word) && message.includes(word));
}

function faultsOf(all: readonly Suggestion[]): string[] {
  const suggestions = [...new Map(all.map((each) => [`${each.isComplete} ${each.words}`, each])).values()];
  return usageErrorsOf(suggestions).flatMap((error, at) => {
    const { path, words } = suggestions[at]!;
    const message = /^error: (.*)|"message": "(.*)"/m.exec(error)?.slice(1).join('') ?? error;
    return error === '' || isExcused(suggestions[at]!, message)
      ? []
      : `${path}: railkv ${words.join(' ')}: ${message}`;
  });
}

it('finds wrong commands in code, in sentences and in messages', () => {
  const page = [
    'Run `railkv node lsit`, or `railkv status --group`. `railkv query` needs options.',
    '```sh',
    'railkv cert client shop --role shop \\',
    '  --host 10.0.0.1',
    'railkv query --from A | head',
    'railkv deploy --restore backup --adopt main-1',
    '```',
  ];
  const source = `fail('a railkv node has failed; check it: railkv docter', \`run railkv serve --data \${d} --nod n1 again\`)`;
  const found = [...commandsIn(program, 'a.md', page.join('\n')), ...commandsIn(program, 'a.ts', source)];
  expect(faultsOf(found)).toEqual(
    [
      "unknown command 'lsit'",
      "unknown option '--group'",
      '--host is only for the role',
      '--to',
      'cannot be used with',
      "unknown command 'docter'",
      "unknown option '--nod'",
    ].map((text) => expect.stringContaining(text)),
  );
});

/** The first column of the changelog's table of removed names. */
const REMOVED = /^\| `railkv [^`]+` (?=\|)/gm;

it('refuses every command that the changelog lists as removed', () => {
  const cells = readPage('CHANGELOG.md').match(REMOVED) ?? [];
  expect(cells).not.toEqual([]);
  expect(faultsOf(commandsIn(program, 'CHANGELOG.md', cells.join('\n')))).toHaveLength(cells.length);
});

it('accepts every command that the project suggests', () => {
  const files = projectFiles().filter((path) => FILES.test(path));
  const read = (path: string) =>
    path === 'CHANGELOG.md' ? readPage(path).replaceAll(REMOVED, '') : readPage(path);
  const suggestions = files.flatMap((path) => commandsIn(program, path, read(path)));
  expect(suggestions.length).toBeGreaterThan(1_500);
  expect(faultsOf(suggestions)).toEqual([]);
});
