/** Reads the resource usage of processes from the kernel. A server may consist of several processes. */
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

/** Of the kernel's clock that /proc counts CPU time in. */
const TICKS_PER_SECOND = 100;

interface Stat {
  readonly parent: number;
  /** Its own, and that of children that have ended. */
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
    return undefined; // it ended meanwhile
  }
}

/** @returns for each root the processes that descend from it, itself included */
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

const QUIET = { lookMs: 200, cores: 0.25, waitMsMax: 3_000 } as const;

/** Resolves once they have done what a load left them with, such as compactions; or do not seem to get there. */
export async function quiet(pids: readonly number[]): Promise<void> {
  const usedUs = (): number => cpuUsOf(pids).reduce((sum, us) => sum + us, 0);
  for (let waitedMs = 0; waitedMs < QUIET.waitMsMax; waitedMs += QUIET.lookMs) {
    const beforeUs = usedUs();
    await setTimeout(QUIET.lookMs);
    if (usedUs() - beforeUs <= QUIET.cores * QUIET.lookMs * 1_000) return;
  }
}

/** Memory of each process and its descendants, where what they share counts once. */
export const memoryMbOf = (pids: readonly number[]): number[] =>
  families(pids).map((family) => [...family.keys()].reduce((sum, pid) => sum + memoryMb(pid), 0));

/** Of one process, without mapped files such as the tables of LevelDB, which the system takes back when it needs the room.
 *  The kernel keeps this count, so that asking often disturbs nobody. */
export const residentMb = (pid: number): number => readMb(pid, 'status', /^RssAnon:\s+(\d+)/m);

/** The most memory that one process has had resident, mapped files included. */
export const peakResidentMb = (pid: number): number => readMb(pid, 'status', /^VmHWM:\s+(\d+)/m);

const memoryMb = (pid: number): number => readMb(pid, 'smaps_rollup', /^Pss:\s+(\d+)/m);

function readMb(pid: number, file: string, kibPattern: RegExp): number {
  try {
    const kib = kibPattern.exec(readFileSync(`/proc/${pid}/${file}`, 'utf8'))?.[1];
    return Number(kib ?? 0) / 1_024;
  } catch {
    return 0; // it ended meanwhile
  }
}
