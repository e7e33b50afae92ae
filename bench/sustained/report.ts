/** The figures of the sustained benchmark as text: a chart of the rate over time for each phase, then two tables. */
import { markdown, whole } from '../markdown.js';
import { type PhaseFigures, rateBetween, type Sample } from './phase.js';
import type { RunFigures } from './run.js';

const CHART_ROWS_MAX = 20;
const BAR_WIDTH = 40;

/** One row for each interval, with a bar in proportion to its rate. */
export function chart(samples: readonly Sample[]): string {
  const rowCount = Math.min(CHART_ROWS_MAX, Math.max(1, samples.length - 1));
  // The last sample may follow the one before it by only a moment, so it never has a row to itself.
  const ends = Array.from(
    { length: rowCount },
    (_, row) => samples[Math.floor(((row + 1) * samples.length) / rowCount) - 1]!,
  );
  const rates = ends.map((end, row) => rateBetween(ends[row - 1], end));
  const highest = Math.max(1, ...rates);
  const line = (cells: readonly string[], bar = ''): string =>
    `${cells.map((cell) => cell.padStart(10)).join(' ')}  ${bar}`.trimEnd();
  const rows = ends.map(({ seconds, answered, memoryMb }, row) => {
    const rate = rates[row]!;
    const cells = [seconds, answered, Math.max(...memoryMb), rate].map(whole);
    return line(cells, '#'.repeat(Math.round((BAR_WIDTH * rate) / highest)));
  });
  return [line(['seconds', 'done', 'MB a node', 'a second']), ...rows].join('\n');
}

const lastQuarter = (phase: PhaseFigures | undefined): number => phase?.quarters[3] ?? Number.NaN;
const ratio = (value: number): string => (Number.isFinite(value) ? `x${value.toFixed(2)}` : '-');

function rateTable(runs: readonly RunFigures[]): string {
  const headings = [
    'run',
    'requests',
    'a second, by quarter',
    'last quarter to the best',
    'to the first run',
    'p50, p99, ms',
    'CPU of the nodes, us',
  ];
  const rows = runs.flatMap(({ title, phases }, run) =>
    phases.map((phase, at) => [
      at === 0 ? title : '',
      phase.name,
      phase.quarters.map(whole).join('; '),
      ratio(lastQuarter(phase) / Math.max(...phase.quarters)),
      run === 0 ? '' : ratio(lastQuarter(phase) / lastQuarter(runs[0]?.phases[at])),
      `${whole(phase.p50Ms)}; ${whole(phase.p99Ms)}`,
      whole(phase.serverUs),
    ]),
  );
  return markdown([headings, ...rows]);
}

function nodeTable(runs: readonly RunFigures[]): string {
  const headings = ['run', 'memory of each node, MB', 'with mapped files', 'disk, MB', 'restart, s'];
  const rows = runs.map(({ title, nodes, restartMs }) => [
    title,
    ...(['memoryMb', 'peakResidentMb', 'diskMb'] as const).map((figure) =>
      nodes.map((node) => whole(node[figure])).join('; '),
    ),
    (restartMs / 1_000).toFixed(1),
  ]);
  return markdown([headings, ...rows]);
}

export function report(runs: readonly RunFigures[]): string {
  const charts = runs.flatMap(({ title, phases }) =>
    phases.map(({ name, samples }) => `${title}: ${name}\n${chart(samples)}`),
  );
  const problems = runs.flatMap((run) => run.problems.map((problem) => `FAILED: ${run.title}: ${problem}`));
  const verdict = problems.length > 0 ? problems : ['No request failed, and the data matches the responses.'];
  return [...charts, rateTable(runs), nodeTable(runs), verdict.join('\n')].join('\n\n');
}
