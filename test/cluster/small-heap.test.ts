/** Tests that a file which does not fit into the heap is refused, and that the process lives on with its previous fares. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { rowXml, workbookFiles, zipOf } from '../../src/text/testing/archives.js';
import { projectRoot } from './project-root.js';

/** Moves each file of the arguments into the fare folder, and prints the number of fares in force and the fault. */
const RELOADS = `
  import { renameSync } from 'node:fs';
  import { silentLogger } from './dist/src/env/env.js';
  import { TariffFiles } from './dist/src/railway/services/main/tariff-files.js';
  const [fares, ...changes] = process.argv.slice(1);
  const files = await TariffFiles.open({ fares }, { log: silentLogger });
  for (const path of changes) {
    renameSync(path, fares);
    await files.reloadIfChanged();
    await files.reloadIfChanged();
    console.log(files.current.fares.pairs.length, files.current.rejected[0]?.cause ?? 'accepted');
  }`;

const rowsOf = (count: number): (string | number)[][] => [
  ['from', 'to', 'class', 'fare', 'currency'],
  ...Array.from({ length: count }, (_, at) => [
    `S${at % 500}`,
    `T${Math.floor(at / 500)}`,
    'second',
    10,
    'EUR',
  ]),
];
const csv = (count: number): string => rowsOf(count).join('\n');
const workbook = (count: number): Buffer =>
  zipOf(
    workbookFiles(
      rowsOf(count)
        .map((row) => rowXml(...row))
        .join(''),
    ),
  );

it('keeps the previous fares if the new ones do not fit into the heap, and then reads a workbook of 50,000', () => {
  const folder = temporaryFolder();
  const paths = [csv(1), csv(900_000), workbook(50_000)].map((content, at) => {
    const path = join(folder, `${at}.csv`);
    writeFileSync(path, content);
    return path;
  });
  const flags = ['--max-old-space-size=192', '--input-type=module'];
  const { stdout, stderr } = spawnSync(process.execPath, [...flags, '-e', RELOADS, ...paths], {
    cwd: projectRoot,
    encoding: 'utf8',
  });
  expect(stderr).toBe('');
  expect(stdout).toMatch(/^1 .*more than half of this process's heap.*\n50000 accepted\n$/);
});
