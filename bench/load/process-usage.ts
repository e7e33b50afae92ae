/** Reads the resource usage of processes from the kernel. A server may consist of several processes. */
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

/** The frequency of the kernel clock ticks in which /proc reports CPU time. */
const TICKS_PER_SECOND = 100;

interface Stat {
  readonly parent: number;
  /** The CPU time of the process itself, plus that of its children that have exited. */
  readonly cpuUs: number;
}

function statOf(pid: number): Stat | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .map(Number);
    const ticks = fields.slice(11, 15).reduce((sum, each) => sum + each, 0);
    return { parent: fields[1] ?? 0, cpuUs: (ticks * 1e6) / TICKS_PER_SECOND };
  } catch {
    return undefined; // the process has exited in the meantime
  }
}

/** Returns, for each root process, that process and all its descendants. */
function families(roots: readonly number[]): Map<number, Stat>[] {
  const all = new Map<number, Stat>();
  for (const name of readdirSync('/proc')) {
    const stat = /^\d+$/.test(name) ? statOf(Number(name)) : undefined;
    if (stat !== undefined) all.set(Number(name), stat);
  }
  const found = roots.map(() => new Map<number, Stat>());
  for (const [pid, stat] of all)
    for (let at: number | undefined = pid; at !== undefined; at = all.get(at)?.parent)
      if (roots.includes(at)) {
        found[roots.indexOf(at)]?.set(pid, stat);
        break;
      }
  return found;
}

/** CPU time of each process and its descendants so far. */
export const cpuUsOf = (pids: readonly number[]): number[] =>
  families(pids).map((family) => [...family.values()].reduce((sum, { cpuUs }) => sum + cpuUs, 0));

export function killDescendants(roots: readonly number[]): void {
  for (const pid of families(roots).flatMap((family) => [...family.keys()]))
    if (!roots.includes(pid)) process.kill(pid, 'SIGKILL');
}

const QUIET = { lookMs: 200, cores: 0.25, waitMsMax: 3_000 } as const;

/** Waits until the processes have finished the background work left by a load, such as compactions. Gives up after a time limit. */
export async function quiet(pids: readonly number[]): Promise<void> {
  const usedUs = (): number => cpuUsOf(pids).reduce((sum, us) => sum + us, 0);
  for (let waitedMs = 0; waitedMs < QUIET.waitMsMax; waitedMs += QUIET.lookMs) {
    const beforeUs = usedUs();
    await setTimeout(QUIET.lookMs);
    if (usedUs() - beforeUs <= QUIET.cores * QUIET.lookMs * 1_000) return;
  }
}

/** The memory of each process and its descendants. Memory that they share is counted once. */
export const memoryMbOf = (pids: readonly number[]): number[] =>
  families(pids).map((family) => [...family.keys()].reduce((sum, pid) => sum + memoryMb(pid), 0));

/**
 * The resident memory of one process. It excludes mapped files such as LevelDB's tables, which the kernel reclaims when it needs
 * memory. The kernel maintains this counter anyway, so frequent polling does not slow the process down.
 */
export const residentMb = (pid: number): number => readMb(pid, 'status', /^RssAnon:\s+(\d+)/m);

/** The most memory that one process has had resident, mapped files included. */
export const peakResidentMb = (pid: number): number => readMb(pid, 'status', /^VmHWM:\s+(\d+)/m);

const memoryMb = (pid: number): number => readMb(pid, 'smaps_rollup', /^Pss:\s+(\d+)/m);

function readMb(pid: number, file: string, kibPattern: RegExp): number {
  try {
    const kib = kibPattern.exec(readFileSync(`/proc/${pid}/${file}`, 'utf8'))?.[1];
    return Number(kib ?? 0) / 1_024;
  } catch {
    return 0; // the process has exited in the meantime
  }
}
