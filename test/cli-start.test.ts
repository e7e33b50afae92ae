/** Checks which scripts the built CLI loads, because loading them is most of the time that a short command takes. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { temporaryFolder } from '../src/env/testing/temporary-folder.js';
import { projectRoot } from './cluster/project-root.js';

const LIST_SCRIPTS = `process.on('exit', () => {
  const session = new (require('node:inspector').Session)();
  const urls = [];
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url));
  session.post('Debugger.enable');
  require('node:fs').writeFileSync('scripts.txt', urls.join('\\n'));
});`;

function scriptsOf(...args: string[]): string[] {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'list.cjs'), LIST_SCRIPTS);
  const main = join(projectRoot, 'dist/src/cli/main.js');
  expect(spawnSync(process.execPath, ['-r', './list.cjs', main, ...args], { cwd }).status).toBe(0);
  return readFileSync(join(cwd, 'scripts.txt'), 'utf8').split('\n');
}

const unbundled = (scripts: readonly string[]): string[] =>
  scripts.filter(
    (url) => /\/dist\/src\/(?!cli\/(bundle\/|main\.js))/.test(url) && !url.includes('/node_modules/'),
  );

it('a short command loads no library that it does not use', () => {
  const libraries = scriptsOf('kv', 'get', '--help').map((url) => /.*node_modules\/([^/]+)/.exec(url)?.[1]);
  expect(libraries).toContain('commander');
  for (const name of ['zod', 'yaml', 'iconv-lite', 'cli-progress']) expect(libraries).not.toContain(name);
});

it('every command loads from the bundle alone, so that no class exists twice', () => {
  expect(unbundled(scriptsOf('--help'))).toEqual([]);
});

it('a server loads the compiled modules alone, so that its stack traces name them', () => {
  vi.stubEnv('UV_THREADPOOL_SIZE', '16'); // Without it, `serve` only starts again with it.
  onTestFinished(() => void vi.unstubAllEnvs());
  const scripts = scriptsOf('serve', '--help');
  expect(unbundled(scripts)).toContainEqual(expect.stringContaining('server/main/run-node.js'));
  expect(scripts.filter((url) => url.includes('/cli/bundle/'))).toEqual([]);
});
