/** Runs every scenario in turn, each in its own process. Its output goes to a file, and its results into a table. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { runLogged } from '../logged-run.js';
import { projectRoot } from '../project-root.js';
import { ALL_SCENARIOS } from './scenarios/all.js';
import { emptySummary, type Summary, summaryTable } from './summary.js';

/** The time limit of a scenario. After it, the scenario is assumed to hang, and is killed with all processes that it started. */
const LONGEST_MS = 15 * 60_000;

const SCRIPT = join(projectRoot, 'dist/test/cluster/operations/main.js');

/**
 * Runs all scenarios.
 * @param out The directory for their output. Absent: a new directory.
 * @param options Command-line options for every scenario.
 * @returns 0 if all scenarios passed.
 */
export async function playAll(
  out: string | undefined,
  options: readonly string[],
  say: (text: string) => void,
): Promise<number> {
  const directory = out === undefined ? mkdtempSync(join(tmpdir(), 'railkv-all-operations-')) : resolve(out);
  mkdirSync(directory, { recursive: true });
  const summaries: Summary[] = [];
  for (const { name } of ALL_SCENARIOS) {
    const [print, figures] = [join(directory, `${name}.txt`), join(directory, `${name}.json`)];
    rmSync(figures, { force: true });
    const beganMs = Date.now();
    const command = [process.execPath, SCRIPT, '--scenario', name, '--summary', figures, ...options];
    const code = await runLogged(command, { log: print, limitMs: LONGEST_MS });
    if (code === 'interrupted') return 130;
    const seconds = (Date.now() - beganMs) / 1_000;
    const why =
      code === 'timed out'
        ? `it was killed after ${seconds.toFixed(0)} s`
        : `it ended with ${code}: ${print}`;
    const summary = existsSync(figures)
      ? (JSON.parse(readFileSync(figures, 'utf8')) as Summary)
      : emptySummary(name, [why], seconds);
    say(`${name}: ${code === 0 ? 'passed' : 'FAILED'} in ${seconds.toFixed(0)} s`);
    summaries.push(summary);
  }
  const table = summaryTable(summaries);
  writeFileSync(join(directory, 'table.txt'), `${table}\n`);
  say(`\n${table}`);
  const failed = summaries.filter(({ failures }) => failures.length > 0).length;
  say(failed === 0 ? 'operations: all passed' : `operations: ${failed} of ${summaries.length} FAILED`);
  say(`what each printed, and the table: ${directory}`);
  return failed === 0 ? 0 : 1;
}
