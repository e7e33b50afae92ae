/** A run's figures as a table in Markdown, made to be read in a terminal and to be pasted into docs/performance.md. */
import { markdown, whole } from '../markdown.js';
import { ratioOf, type Spread, spreadOf } from '../statistics.js';
import { type Figures, failuresOf, type Turn, type WayFigures, type WorkFigures } from './run.js';

/**
 * The load generator may be the bottleneck if one of its processes is busy for more than this fraction of the time. The same is
 * true if its processes together use more CPU than the servers.
 */
const BUSY = 0.85;
const HEADINGS = [
  'work',
  'system',
  'a second',
  'p50, ms',
  'CPU, us: servers (+ services and bank) + load',
  "railkv's speed relative to it",
] as const;

const tenths = (number: number): string => (Number.isFinite(number) ? number.toFixed(1) : '-');
const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0);

/** Formats a median with its range. `show` formats a single number. */
export const shownSpread = ({ median, lowest, highest }: Spread, show: (number: number) => string): string =>
  lowest === highest ? show(median) : `${show(median)} (${show(lowest)} to ${show(highest)})`;

/** Whether the load generator, and not the system under test, may have limited the measured rate. */
export const isLimitedByLoad = ({ turns }: WayFigures): boolean =>
  turns.some(
    ({ clientUs, serverUs, serviceUs = [], perSecond }) =>
      sum(clientUs) > sum(serverUs) + sum(serviceUs) || clientUs.some((us) => (us * perSecond) / 1e6 > BUSY),
  );

/**
 * Compares railkv, the first system of a workload, with another. Above 1 always means that railkv is faster.
 * @returns undefined if one of them has no figure
 */
export function ratioTo({ work, ways }: WorkFigures, other: WayFigures): Spread | undefined {
  const [first] = ways;
  if (first === undefined || first === other) return undefined;
  const of = ({ turns }: WayFigures): number[] => turns.map((turn) => turn[work.by]);
  const ratio = work.by === 'perSecond' ? ratioOf(of(first), of(other)) : ratioOf(of(other), of(first));
  return Object.values(ratio).every(Number.isFinite) ? ratio : undefined;
}

function cells(figures: WorkFigures, way: WayFigures): string[] {
  const spread = (of: (turn: Turn) => number): Spread => spreadOf(way.turns.map(of));
  const ratio = ratioTo(figures, way);
  const isFirst = figures.ways[0] === way;
  return [
    isFirst ? figures.work.title : '',
    isLimitedByLoad(way) ? `${way.name} *` : way.name,
    shownSpread(
      spread(({ perSecond }) => perSecond),
      whole,
    ),
    tenths(spread(({ p50Ms }) => p50Ms).median),
    (['serverUs', 'serviceUs', 'clientUs'] as const)
      .filter((part) => way.turns.some((turn) => turn[part] !== undefined))
      .map((part) => whole(spread((turn) => sum(turn[part] ?? [])).median))
      .join(' + '),
    ratio === undefined ? '' : `x${shownSpread(ratio, (number) => number.toFixed(2))}`,
  ];
}

export function table({ systems, skipped, works }: Figures): string {
  const ways = works.flatMap((work) => work.ways.map((way) => ({ work, way })));
  const wrong = ways.flatMap(({ work, way }) =>
    way.turns.flatMap((turn) =>
      turn.wrong === undefined ? [] : `WRONG: ${work.work.title}: ${way.name}: ${turn.wrong}`,
    ),
  );
  const failed = ways.flatMap(({ work, way }) => {
    const times = way.turns.filter(({ failures }) => Object.keys(failures).length > 0).map(failuresOf);
    return times.length === 0 ? [] : `failed: ${work.work.title}: ${way.name}: ${times.join('; ')}`;
  });
  const fairness = ways
    .filter(({ work }) => work.work.kind === 'lock')
    .map(({ work, way }) => {
      const ranges = way.turns.map(({ doneBySender }) => `${doneBySender?.fewest} to ${doneBySender?.most}`);
      return `turns of each worker: ${work.work.title}: ${way.name}: ${ranges.join('; ')}`;
    });
  const firstLoads = ways.flatMap(({ work, way: { name, turns, cold } }) => {
    if (cold === undefined) return [];
    const share = cold.perSecond / spreadOf(turns.map(({ perSecond }) => perSecond)).median;
    const rate = `${whole(cold.perSecond)} a second, or x${share.toFixed(2)} of the warm rate, with ${failuresOf(cold)}`;
    return `the first ${cold.seconds} s after a start: ${work.work.title}: ${name}: ${rate}`;
  });
  const memory = systems.map(({ name, version, memoryMb }) => [
    name,
    version,
    memoryMb.map(whole).join(', '),
  ]);
  return [
    markdown([HEADINGS, ...ways.map(({ work, way }) => cells(work, way))]),
    ...(ways.some(({ way }) => isLimitedByLoad(way))
      ? ['* its load generator took most of the CPU, or could not do more: the system may']
      : []),
    ...firstLoads,
    ...fairness,
    markdown([['system', 'version', 'memory of each node in the end, MB'], ...memory]),
    ...skipped.map((each) => `left out: ${each}`),
    ...failed,
    ...wrong,
  ].join('\n\n');
}
