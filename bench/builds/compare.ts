/**
 * Runs each workload on two builds at the same time, each on a cluster of its own. Both then meet the same noise, whereas alternating
 * runs differ by more than a typical gain.
 */
import { execFileSync } from 'node:child_process';
import type { Build } from '../cluster/builds.js';
import { removeScratch, scratchDirectory } from '../cluster/scratch.js';
import { byKind } from '../day/day-cluster.js';
import type { Timetable } from '../day/timetable.js';
import { cpuWithin, startTogether } from '../load/drive.js';
import { memoryMbOf } from '../load/process-usage.js';
import { type ClusterPlan, clustersOf } from '../peers/railkv-clusters.js';
import { measure, processesOf } from '../peers/run.js';
import type { RunningSystem } from '../peers/system.js';
import type { Work } from '../peers/works.js';
import { type Compared, compared, report, type Side } from './report.js';

export interface Comparison {
  readonly own: Build;
  readonly other: Build;
  readonly works: readonly Work[];
  /** The duration of a window. */
  readonly seconds: number;
  /** The number of measured windows. */
  readonly turns: number;
  /** The duration of the warm-up of a cluster, in windows. */
  readonly warm?: number;
  /** The number of generator processes of each build. */
  readonly processes?: number;
  readonly ackQuorum?: number;
  readonly output?: 'table' | 'json';
  /** The workloads that go through a gateway need it. */
  readonly timetable?: () => Promise<Timetable>;
}

export const WARM_WINDOWS = 8;
/** A cluster's later workloads get this part of the warm-up, because they share most of their code with its first. */
const LATER_WARM_SHARE = 0.25;
/** The load runs for this part of a window before the first one, so that its ramp-up does not count. */
const LEAD_IN = 0.4;
/** A workload with a fixed rate warms up in a closed loop, because its own rate would take minutes to get the code compiled. */
const CLOSED_WARM_UP = { atOnce: 64, timesTheRate: 2 } as const;

/** h2load sends the workloads of the kind `query`, and reports only totals. */
export const hasWindows = ({ kind }: Work): boolean => kind !== 'query';

const say = (text: string): void => void process.stderr.write(`${Math.round(process.uptime())} s: ${text}\n`);
const noTimetable = (): Promise<Timetable> => Promise.reject(new Error('this benchmark has no timetable'));

/** Prints the comparison. @returns The exit code, which is 1 if the responses of a build were wrong. */
export async function compareBuilds(plan: Comparison): Promise<number> {
  const works: Compared[] = [];
  for (const { name } of plan.works.filter((work) => !hasWindows(work)))
    say(`left out: ${name}, because h2load reports no windows`);
  for (const cluster of clustersOf(plan.works.filter(hasWindows), plan.ackQuorum))
    works.push(...(await compareOn(cluster, plan)));
  const described = ({ dist, executable = process.execPath }: Build) => ({
    dist,
    node: execFileSync(executable, ['--version'], { encoding: 'utf8' }).trim(),
  });
  const figures = { own: described(plan.own), other: described(plan.other), works };
  const text = plan.output === 'json' ? JSON.stringify(figures, undefined, 2) : report(figures);
  await new Promise((resolve) => process.stdout.write(`${text}\n`, resolve));
  return works.some(({ own, other }) => (own.wrong ?? other.wrong) !== undefined) ? 1 : 0;
}

async function compareOn({ works, systemOf }: ClusterPlan, plan: Comparison): Promise<Compared[]> {
  const { timetable = noTimetable, warm = WARM_WINDOWS, seconds } = plan;
  const given = { answerBytes: 0, timetable, pathOf: (program: string) => program };
  const places = [plan.own, plan.other].map((build) => ({
    system: systemOf(build),
    directory: scratchDirectory(),
  }));
  say(`starting two clusters of ${places[0]!.system.name}`);
  const pair = await Promise.all(places.map(({ system, directory }) => system.start(directory, given)));
  try {
    const found: Compared[] = [];
    for (const [at, work] of works.entries()) {
      if (pair.some((system) => system.ways(work).length === 0)) {
        say(`left out: ${work.name}, because one build does not support it`);
        continue;
      }
      say(`warming up: ${work.title}`);
      await warmUp(pair, work, warm * seconds * (at === 0 ? 1 : LATER_WARM_SHARE), plan);
      say(`measuring: ${work.title}`);
      const [own, other] = await measureBoth(pair, work, plan);
      found.push(compared(work, seconds, own!, other!));
    }
    return found;
  } finally {
    await Promise.allSettled(pair.map((system) => system.stop()));
    for (const { directory } of places) removeScratch(directory);
  }
}

async function warmUp(
  pair: readonly RunningSystem[],
  work: Work,
  seconds: number,
  { processes = 1 }: Comparison,
): Promise<void> {
  if (seconds === 0) return;
  const { rate = 0 } = work;
  const atOnce = rate > 0 ? CLOSED_WARM_UP.atOnce : work.atOnce;
  await Promise.all(
    pair.map(async (system) => {
      const prepared = await system.ways(work)[0]!.prepare(CLOSED_WARM_UP.timesTheRate * rate * seconds);
      const { wrong } = await measure({ processes, ...prepared }, system, {
        atOnce,
        warmupMs: 0,
        measureMs: 1_000 * seconds,
      });
      if (wrong !== undefined) throw new Error(`${work.title}: ${wrong}`);
    }),
  );
}

function measureBoth(
  pair: readonly RunningSystem[],
  work: Work,
  { seconds, turns, processes = 1 }: Comparison,
): Promise<Side[]> {
  const { atOnce, rate = 0 } = work;
  const windowMs = 1_000 * seconds;
  const loop = { atOnce, rate, warmupMs: LEAD_IN * windowMs, measureMs: turns * windowMs, windows: turns };
  const pids = pair.flatMap(processesOf);
  let windowsUs: Promise<number[]>[] = [];
  const ready = startTogether(pair.length, () => {
    windowsUs = Array.from({ length: turns }, (_, at) =>
      cpuWithin(pids, { warmupMs: loop.warmupMs + at * windowMs, measureMs: windowMs }),
    );
  });
  return Promise.all(
    pair.map(async (system): Promise<Side> => {
      const way = system.ways(work)[0]!;
      const prepared = await way.prepare(rate * seconds * (turns + LEAD_IN));
      const turn = await measure({ processes, ...prepared }, system, loop, ready);
      const ownPids = processesOf(system);
      const windows = (await Promise.all(windowsUs)).map((us, at) => ({
        done: turn.doneByWindow?.[at] ?? 0,
        cpuUs: byKind(ownPids.map((pid) => us[pids.indexOf(pid)]!)),
      }));
      return {
        windows,
        p50Ms: turn.p50Ms,
        generatorUs: turn.clientUs.reduce((sum, us) => sum + us, 0),
        nodesMb: memoryMbOf(system.pids),
        failures: { ...turn.failures, ...(turn.shed > 0 && { NOT_SENT: turn.shed }) },
        wrong: turn.wrong ?? (await way.check?.()),
      };
    }),
  );
}
