/** Packs a small imitation of an installed railkv, and unpacks it with the install script. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { filesIn } from '../folder-files.js';
import { installScript } from './machine-folder.js';
import { describeProgram, packProgram } from './program.js';

const OWN = 'project/node_modules/railkv';
const FILES = {
  [`${OWN}/package.json`]:
    '{ "version": "1.2.3", "dependencies": { "hoisted": "1" }, "peerDependencies": { "absent": "1" } }',
  [`${OWN}/cluster.yaml`]: '',
  [`${OWN}/LICENSE`]: '',
  [`${OWN}/dist/src/cli/main.js`]: 'console.log(require("hoisted"), process.argv[2], process.argv.at(-1));',
  [`${OWN}/dist/src/cli/main.test.js`]: '',
  [`${OWN}/deploy/site/certs/client-ca.key`]: '',
  'project/node_modules/hoisted/package.json': '{ "version": "1.0.0", "dependencies": { "nested": "1" } }',
  'project/node_modules/hoisted/index.js': 'module.exports = require("nested");',
  'project/node_modules/hoisted/node_modules/nested/package.json': '{ "version": "1.0.0" }',
  'project/node_modules/hoisted/node_modules/nested/index.js': 'module.exports = "loaded";',
  'project/node_modules/unrelated/package.json': '{ "version": "1.0.0" }',
};

it.each(['v24.19.0', 'v26.13.0'])(
  'the install script refuses Node.js %s before it unpacks anything',
  (version) => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'node'), `#!/bin/sh\necho ${version}\n`, { mode: 0o755 });
    const script = fileURLToPath(new URL('../../../../deploy/install-machine.sh', import.meta.url));
    const env = { PATH: `${folder}:${process.env['PATH']}` };
    expect(spawnSync('sh', [script, '--root', folder], { env, encoding: 'utf8' })).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(
        `needs Node.js 26.14 or later, but .* is ${version}, and nothing was installed`,
      ),
    });
  },
);

it('the install script runs the packed program, which has its dependencies and nothing else', () => {
  const folder = temporaryFolder();
  const at = (path: string): string => join(folder, path);
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text);
  }
  const program = describeProgram(at(OWN));
  packProgram(program, at('program.tgz'));
  const template = readFileSync(new URL('../../../../deploy/install-machine.sh', import.meta.url), 'utf8');
  writeFileSync(at('install.sh'), installScript(template, program));
  const install = (): string =>
    execFileSync('sh', [at('install.sh'), '--root', at('root'), '--restart'], { encoding: 'utf8' });
  expect([install(), install()]).toEqual(['loaded install --restart\n', 'loaded install --restart\n']);
  expect(filesIn(at(`root/opt/${program.name}`)).filter((path) => /test|\.key|unrelated/.test(path))).toEqual(
    [],
  );

  expect(describeProgram(at(OWN)).name).toBe(program.name);
  writeFileSync(at(`${OWN}/dist/src/cli/main.js`), 'another build');
  expect(describeProgram(at(OWN)).name).not.toBe(program.name);
});
