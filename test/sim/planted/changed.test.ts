import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../../src/env/testing/temporary-folder.js';
import type { PlantedBug } from './catalogue.js';
import { changedSince } from './changed.js';

const FILES = {
  'src/a.ts': "import { b } from './b.js';\nb(1);\n",
  'test/sim/checker.ts': "fail('Safety');\n",
  'test/sim/planted/bugs/bug.patch': '-b(1);\n',
};
const BUG = { name: 'bug', properties: ['Safety'], files: [{ path: 'src/a.ts' }] } as unknown as PlantedBug;

it.each([
  ['src/a.ts', "import { b } from './b.js';\nb(2);\n", 1],
  ['src/a.ts', "/** A comment. */\nimport { b } from '../moved/b.js';\nb(1);\n", 0],
  ['test/sim/checker.ts', "if (x) fail('Safety');\n", 1],
  ['test/sim/checker.ts', "fail('Other');\n", 0],
  ['test/sim/planted/bugs/bug.patch', '-b(3);\n', 1],
])('a change of %s to %j selects %i planted bugs', (path, text, count) => {
  const root = temporaryFolder();
  for (const [name, content] of Object.entries(FILES)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  const identity = '-c user.name=test -c user.email=test@example.invalid -c commit.gpgsign=false';
  for (const line of ['init -q', 'add .', `${identity} commit -q -m first`])
    execFileSync('git', line.split(' '), { cwd: root });
  writeFileSync(join(root, path), text);
  expect(changedSince(root, 'HEAD', [BUG])).toHaveLength(count);
});
