/** Runs the snippets of the README, the tutorial and two guides against a real cluster, from a packed and installed package. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { codeBlocks, readPage } from '../markdown.js';
import { ManualReader } from './manual-reader.js';
import { freePorts } from './node-processes.js';
import { install, pack } from './npm.js';
import { projectRoot } from './project-root.js';

/** The ports of the nodes, the services and the tutorial's webhook receiver. */
const PORTS = [7101, 7102, 7103, 7104, 7201, 7202, 7203, 7204, 7301, 7302, 7303, 7401, 7402, 8080];

let folder: string;
let reader: ManualReader;

beforeAll(async () => {
  folder = temporaryFolder();
  const tarball = await pack(projectRoot, folder);
  expect(readPage('docs/client.md')).toContain(`npm install /path/to/${basename(tarball)}`);
  await install(folder, tarball);

  const free = await freePorts(PORTS.length);
  const named = new RegExp(`\\b(${PORTS.join('|')})\\b`, 'g');
  const withFreePorts = (text: string): string =>
    text.replaceAll(named, (port) => String(free[PORTS.indexOf(Number(port))]));
  // `railkv start` copies this file into a folder that has no cluster file.
  const template = join(folder, 'node_modules/railkv/cluster.yaml');
  writeFileSync(template, withFreePorts(readFileSync(template, 'utf8')));
  reader = new ManualReader(folder, withFreePorts);
  await reader.run('npm start');
});
afterAll(async () => {
  await reader?.close();
});

it('the README, the tutorial and the trial of a webhook work on one cluster, which loses a node and gains one', async () => {
  const sections = /^## Sell a seat[\s\S]*?^## Guarantees$/m.exec(readPage('README.md'))?.[0] ?? '';
  const readme = codeBlocks(sections);
  expect(readme.filter(({ code }) => /^sold .*CNY 553\.00/.test(code))).toHaveLength(2);
  expect(sections).toMatch(/^kill -9 PID$[\s\S]*^npx railkv serve --node n1$/m);
  expect(sections).toMatch(/^npx railkv serve --join [\s\S]*^npx railkv node decommission n4/m);
  await reader.follow(readme);

  const tutorial = codeBlocks(readPage('docs/tutorial.md'));
  expect(tutorial.length).toBeGreaterThan(15);
  await reader.follow(tutorial);

  const trial = /^### Trying a webhook[\s\S]*?^## /m.exec(readPage('docs/notifications.md'))?.[0] ?? '';
  expect(trial).toMatch(/^webhook: /m);
  await reader.follow(codeBlocks(trial));
  await reader.follow([
    { language: 'sh', code: 'npx railkv kv get greeting' },
    { language: 'text', code: 'hello' },
  ]);
});

it('the JavaScript snippets of the SDK guide run as one program, and so does its first example', async () => {
  const page = readPage('docs/client.md');
  const snippets = codeBlocks(page).filter(({ language }) => language === 'js');
  const example = /^ +(node node_modules\/\S+)/m.exec(page)?.[1];
  expect(example).toBeDefined();
  await reader.follow([
    { language: 'js', code: `// guide.mjs\n${snippets.map(({ code }) => code).join('')}` },
    { language: 'sh', code: 'node guide.mjs' },
    { language: 'text', code: 'pay CNY 553.00 by ...\nsold\nNOT_A_HOLD' },
    { language: 'sh', code: `${example} 127.0.0.1:7201` },
    { language: 'text', code: 'paid CNY 553.00 for ...' },
  ]);
});
