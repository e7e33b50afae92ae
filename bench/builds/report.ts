/** Turns the windows of two builds into ratios, and prints them. */
import type { ByKind } from '../day/day-cluster.js';
import { markdown, whole } from '../markdown.js';
import { failuresOf } from '../peers/run.js';
import type { Work } from '../peers/works.js';
import { type Spread, spreadOf } from '../statistics.js';

export interface Window {
  /** The requests that succeeded. */
  readonly done: number;
  /** The whole CPU time of each kind of process. */
  readonly cpuUs: ByKind;
}

/** What one build did in one workload. */
export interface Side {
  readonly windows: readonly Window[];
  readonly p50Ms: number;
  /** The CPU time of the load generator for each request. */
  readonly generatorUs: number;
  /** The memory of each node after the load. */
  readonly nodesMb: readonly number[];
  readonly failures: Readonly<Record<string, number>>;
  readonly wrong: string | undefined;
}

/** One quantity of both builds. The spread is that of the windows' ratios. */
export interface Ratio extends Spread {
  readonly own: number;
  readonly other: number;
  /** `own` divided by `other`, over all windows. */
  readonly ratio: number;
  readonly byWindow: readonly number[];
}

export interface Compared {
  readonly work: Work;
  readonly perSecond: Ratio;
  /** The CPU time for each request, by kind of process. `servers` is the sum of all kinds but the bank. */
  readonly cpuUs: Readonly<Record<string, Ratio>>;
  readonly own: Side;
  readonly other: Side;
}

export interface Figures
  extends Readonly<Record<'own' | 'other', { readonly dist: string; readonly node: string }>> {
  readonly works: readonly Compared[];
}

/** A build has kept up with a fixed rate if it has completed this share of it. */
const KEPT_UP = 0.98;
const SERVERS = ['nodes', 'services', 'gateway'];

const sum = (windows: readonly Window[], of: (window: Window) => number): number =>
  windows.reduce((all, window) => all + of(window), 0);

/** @param seconds The duration of a window. */
export function compared(work: Work, seconds: number, own: Side, other: Side): Compared {
  const ratioOf = (of: (windows: readonly Window[]) => number): Ratio => {
    const byWindow = own.windows.map((window, at) => of([window]) / of([other.windows[at]!]));
    const totals = { own: of(own.windows), other: of(other.windows) };
    return {
      ...totals,
      ratio: totals.own / totals.other,
      byWindow,
      ...spreadOf(byWindow.filter(Number.isFinite)),
    };
  };
  const usedUs = (windows: readonly Window[], kinds: readonly string[]): number =>
    sum(windows, ({ cpuUs }) => kinds.reduce((us, kind) => us + (cpuUs[kind] ?? 0), 0));
  const doneIn = (windows: readonly Window[]): number => sum(windows, ({ done }) => done);
  const cpuOf = (...kinds: string[]): Ratio => ratioOf((windows) => usedUs(windows, kinds) / doneIn(windows));
  const kinds = [...SERVERS, 'bank'].filter((kind) => usedUs(own.windows, [kind]) > 0);
  return {
    work,
    perSecond: ratioOf((windows) => doneIn(windows) / (windows.length * seconds)),
    cpuUs: {
      ...Object.fromEntries(kinds.map((kind) => [kind, cpuOf(kind)])),
      ...(kinds.length > 1 && { servers: cpuOf(...SERVERS) }),
    },
    own,
    other,
  };
}

const fixed = (number: number, digits: number): string =>
  Number.isFinite(number) ? number.toFixed(digits) : '-';

function rowsOf({ work, perSecond, cpuUs, own, other }: Compared): string[][] {
  const total = (name: string, mine: number, theirs: number, show = whole): string[] => [
    name,
    show(mine),
    show(theirs),
    fixed(mine / theirs, 3),
  ];
  const row = (name: string, each: Ratio): string[] => [
    ...total(name, each.own, each.other),
    `${fixed(each.lowest, 2)} to ${fixed(each.highest, 2)}`,
    each.byWindow.map((ratio) => fixed(ratio, 2)).join(' '),
  ];
  return [
    row('a second', perSecond),
    ...Object.entries(cpuUs).map(([kind, each]) => row(`µs of CPU, ${kind}`, each)),
    total('µs of CPU, generator', own.generatorUs, other.generatorUs),
    total('p50 ms', own.p50Ms, other.p50Ms, (ms) => fixed(ms, 1)),
    total('MB of the largest node', Math.max(...own.nodesMb), Math.max(...other.nodesMb)),
  ].map((cells, at) => [at === 0 ? work.title : '', ...cells]);
}

export function report(figures: Figures): string {
  const sides = [
    ['own', 'this build'],
    ['other', 'the other build'],
  ] as const;
  const notes = sides.flatMap(([side, name]) => [
    `${name}: ${figures[side].dist} on Node.js ${figures[side].node}`,
    ...figures.works.flatMap(({ work, [side]: { failures, wrong } }) => [
      ...(Object.keys(failures).length > 0 ? [`  failed: ${work.title}: ${failuresOf({ failures })}`] : []),
      ...(wrong === undefined ? [] : [`  WRONG: ${work.title}: ${wrong}`]),
    ]),
  ]);
  const overloaded = figures.works
    .filter(({ work: { rate = 0 }, perSecond }) => Math.min(perSecond.own, perSecond.other) < KEPT_UP * rate)
    .map(({ work }) => `OVERLOADED: ${work.title}: its ratios mean little, so repeat it with a lower --rate`);
  const headings = ['work', 'quantity', 'this', 'other', 'ratio', 'spread', 'windows'];
  return `${markdown([headings, ...figures.works.flatMap(rowsOf)])}\n\n${[...notes, ...overloaded].join('\n')}`;
}
