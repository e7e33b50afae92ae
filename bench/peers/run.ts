/**
 * Runs the comparison. Every system is started once. In each round, every workload runs on every system that supports it, one at
 * a time.
 */
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { removeScratch, scratchDirectory } from '../cluster/scratch.js';
import { type Driven, drive } from '../load/drive.js';
import { answerTo, h2load } from '../load/h2load.js';
import type { Load } from '../load/load-process.js';
import { memoryMbOf, quiet } from '../load/process-usage.js';
import { killServers } from './peer-servers.js';
import { missing, pathOf } from './programs.js';
import type { Given, Prepared, RunningSystem, System, Way } from './system.js';
import { linesIn, WORKS, type Work } from './works.js';

export interface Plan extends Pick<Given, 'timetable'> {
  /** The first is compared with the others. */
  readonly systems: readonly System[];
  readonly works: readonly Work[];
  readonly turns: number;
  /** The number of warm-up rounds before the measured ones. Only systems with `warmsUp` run them. */
  readonly warmTurns: number;
  /** If set, each system with `warmsUp` first runs its workload with the most lines for this long, without any warm-up. */
  readonly coldMs?: number | undefined;
  /** The time limit of the whole run. A round is not started if it would end after the limit. */
  readonly withinMs: number;
  readonly warmupMs: number;
  readonly measureMs: number;
  say(text: string): void;
}

export interface Turn extends Driven {
  /** The CPU time per request of each process in `RunningSystem.servicePids`. */
  readonly serviceUs?: readonly number[];
  /** If set, the reason why this measurement is invalid. */
  readonly wrong?: string;
}

export interface WayFigures {
  readonly name: string;
  readonly turns: Turn[];
  /** The first load after the start of the system. */
  readonly cold?: Turn & { readonly seconds: number };
}

export interface WorkFigures {
  readonly work: Work;
  readonly ways: readonly WayFigures[];
}

export interface SystemFigures {
  readonly name: string;
  readonly version: string;
  /** The memory usage of each node after the last measurement. */
  readonly memoryMb: readonly number[];
}

export interface Figures {
  readonly systems: readonly SystemFigures[];
  readonly skipped: readonly string[];
  readonly works: readonly WorkFigures[];
}

const LOAD_PROCESSES = 2;
const H2LOAD = { program: 'h2load', package: 'nghttp2-client' };
/** The warm-up is this many times longer in the first round, because load generators and caches are still cold. */
const FIRST_WARMUPS = 3;

interface Step {
  readonly work: Work;
  readonly system: RunningSystem;
  readonly way: Way;
  readonly turns: Turn[];
}

export async function run(plan: Plan): Promise<Figures> {
  const directory = scratchDirectory();
  chmodSync(directory, 0o711); // some servers run as a user of their own
  const running = new Map<System, RunningSystem>();
  try {
    const skipped = await startAll(plan, directory, running);
    const works = await measureAll(plan, [...running.values()], skipped);
    const systems = [...running].map(([{ name }, { version, pids }]) => ({
      name,
      version,
      memoryMb: memoryMbOf(pids),
    }));
    return { systems, skipped, works };
  } finally {
    await Promise.allSettled([...running.values()].map((system) => system.stop()));
    killServers();
    removeScratch(directory);
  }
}

/**
 * Starts the systems.
 * @returns The parts of the comparison that are skipped, each with the reason.
 */
async function startAll(
  { systems, say, timetable }: Plan,
  directory: string,
  running: Map<System, RunningSystem>,
): Promise<string[]> {
  const skipped: string[] = [];
  const skip = (system: System, reason: string): void => {
    skipped.push(`${system.name}: ${reason}`);
    say(`left out: ${system.name}: ${reason}`);
  };
  let answerBytes = 0;
  for (const [at, system] of systems.entries()) {
    const reason = missing(system.needs);
    if (reason !== undefined) {
      skip(system, reason);
      continue;
    }
    say(`starting ${system.name}`);
    const place = join(directory, `system-${at + 1}`);
    mkdirSync(place);
    const given = { answerBytes, timetable, pathOf: (program: string) => pathOf(program) ?? program };
    try {
      running.set(system, await system.start(place, given));
    } catch (error) {
      if (at === 0) throw error;
      skip(system, error instanceof Error ? error.message : String(error));
    }
    if (at === 0) answerBytes = await answerBytesOf(running.get(system)!);
  }
  return skipped;
}

/** Returns the size in bytes of the system's response to a query. */
async function answerBytesOf(system: RunningSystem): Promise<number> {
  const query = WORKS.find(({ kind }) => kind === 'query');
  const [way] = query === undefined ? [] : system.ways(query);
  const load = (await way?.prepare())?.load;
  return load !== undefined && 'path' in load ? (await answerTo(load)).length : 0;
}

async function measureAll(
  plan: Plan,
  systems: readonly RunningSystem[],
  skipped: string[],
): Promise<WorkFigures[]> {
  const canRepeat = missing([H2LOAD]);
  if (canRepeat !== undefined) skipped.push(`what h2load measures: ${canRepeat}`);
  const steps: Step[] = plan.works.flatMap((work) =>
    systems.flatMap((system) => system.ways(work).map((way) => ({ work, system, way, turns: [] }))),
  );
  const canDo = ({ load }: Prepared): boolean => !('path' in load) || canRepeat === undefined;
  const cold = await measureCold(plan, systems, steps, canDo);
  await warmUp(plan, steps, canDo);
  const pids = systems.flatMap(processesOf);
  const startMs = performance.now();
  for (let turn = 0; turn < plan.turns; turn += 1) {
    const turnMs = (performance.now() - startMs) / Math.max(1, turn);
    if (turnMs * (turn + 1) > plan.withinMs) {
      plan.say(`no time for more than ${turn} turns: the machine is busy`);
      break;
    }
    for (const [at, { work, system, way, turns }] of steps.entries()) {
      const prepared = await way.prepare();
      if (!canDo(prepared)) continue;
      await quiet(pids);
      const figures = await measure(prepared, system, loopOf(plan, work, turn === 0 ? FIRST_WARMUPS : 1));
      turns.push(figures);
      const share = (turn + (at + 1) / steps.length) / plan.turns;
      const left = minutes(((performance.now() - startMs) / share) * (1 - share));
      const result = figures.wrong ?? `${Math.round(figures.perSecond)} a second`;
      plan.say(`turn ${turn + 1} of ${plan.turns}, ${left} left: ${work.title}: ${way.name}: ${result}`);
    }
  }
  for (const { way, turns } of steps) {
    const [last, wrong] = [turns.at(-1), await way.check?.()];
    if (last !== undefined && wrong !== undefined) turns.splice(-1, 1, { wrong, ...last });
  }
  return plan.works.map((work) => ({
    work,
    ways: steps
      .filter((step) => step.work === work && step.turns.length > 0)
      .map((step) => ({ name: step.way.name, turns: step.turns, ...cold.get(step) })),
  }));
}

async function measureCold(
  { coldMs, say }: Plan,
  systems: readonly RunningSystem[],
  steps: readonly Step[],
  canDo: (prepared: Prepared) => boolean,
): Promise<Map<Step, Pick<WayFigures, 'cold'>>> {
  const found = new Map<Step, Pick<WayFigures, 'cold'>>();
  if (coldMs === undefined) return found;
  for (const system of systems.filter(({ warmsUp }) => warmsUp)) {
    const [step] = steps
      .filter((each) => each.system === system && each.work.kind !== 'search')
      .sort((a, b) => linesIn(b.work) - linesIn(a.work));
    const prepared = await step?.way.prepare();
    if (step === undefined || prepared === undefined || !canDo(prepared)) continue;
    const { work, way } = step;
    await quiet(systems.flatMap(processesOf));
    const turn = await measure(prepared, system, { atOnce: work.atOnce, warmupMs: 0, measureMs: coldMs });
    if (turn.wrong !== undefined) throw new Error(`${work.title}: ${way.name}: ${turn.wrong}`);
    say(`after the start: ${work.title}: ${way.name}: ${Math.round(turn.perSecond)} a second`);
    found.set(step, { cold: { ...turn, seconds: coldMs / 1_000 } });
  }
  return found;
}

async function warmUp(
  plan: Plan,
  steps: readonly Step[],
  canDo: (prepared: Prepared) => boolean,
): Promise<void> {
  const { warmTurns } = plan;
  for (let turn = 0; turn < warmTurns; turn += 1)
    for (const { work, system, way } of steps.filter((step) => step.way.warmsUp ?? step.system.warmsUp)) {
      const prepared = await way.prepare();
      if (!canDo(prepared)) continue;
      const figures = await measure(prepared, system, loopOf(plan, work, 1));
      if (figures.wrong !== undefined) throw new Error(`${work.title}: ${way.name}: ${figures.wrong}`);
      const result = `${Math.round(figures.perSecond)} a second`;
      plan.say(`warming up, ${turn + 1} of ${warmTurns}: ${work.title}: ${way.name}: ${result}`);
    }
}

type Loop = Pick<Load, 'atOnce' | 'warmupMs' | 'measureMs'> & Partial<Pick<Load, 'rate' | 'windows'>>;

const loopOf = (
  { warmupMs, measureMs }: Plan,
  { atOnce, durationFactor = 1 }: Work,
  warmups: number,
): Loop => ({
  atOnce,
  warmupMs: warmupMs * warmups * durationFactor,
  measureMs: measureMs * durationFactor,
});

export const processesOf = ({ pids, servicePids = [] }: RunningSystem): number[] => [...pids, ...servicePids];

/**
 * Runs one load, and compares its responses with the orders that the system has stored.
 * @param ready The load starts when this has resolved.
 */
export async function measure(
  prepared: Prepared,
  system: RunningSystem,
  loop: Loop,
  ready?: () => Promise<void>,
): Promise<Turn> {
  const { load, sold, servicePids = system.servicePids, processes = LOAD_PROCESSES } = prepared;
  const pids = [...system.pids, ...(servicePids ?? [])];
  const all =
    'path' in load
      ? await h2load(load, loop, pids)
      : await drive({ rate: 0, ...load, ...loop }, Math.min(processes, loop.atOnce), pids, ready);
  const nodes = system.pids.length;
  const driven = {
    ...all,
    serverUs: all.serverUs.slice(0, nodes),
    ...(servicePids && { serviceUs: all.serverUs.slice(nodes) }),
  };
  const orders = await sold?.();
  const failed = Object.values(driven.failures).reduce((sum, times) => sum + times, 0);
  if (failed > 0 && driven.answered === 0) return { ...driven, wrong: `all failed: ${failuresOf(driven)}` };
  // A request that failed may still have been applied.
  if (orders === undefined || (orders >= driven.answered && orders <= driven.answered + failed))
    return driven;
  return {
    ...driven,
    wrong: `${driven.answered} sales were answered, and ${orders} made: ${failuresOf(driven)}`,
  };
}

export const failuresOf = ({ failures }: Pick<Driven, 'failures'>): string =>
  Object.entries(failures)
    .map(([reason, times]) => `${reason} ${times} times`)
    .join(', ') || 'no failures';

const minutes = (ms: number): string =>
  `${Math.floor(ms / 60_000)}:${String(Math.floor((ms % 60_000) / 1_000)).padStart(2, '0')}`;
