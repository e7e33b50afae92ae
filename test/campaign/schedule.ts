/** Decides which jobs run beside each other, and estimates how long a list of jobs takes in that way. */
import type { Job } from './jobs.js';

const weightOf = ({ weight = Infinity }: Job, cores: number): number => Math.min(weight, cores);

/** Returns the first waiting job for which enough cores are free, and whose resource no running job holds. */
export function nextJob(waiting: readonly Job[], running: readonly Job[], cores: number): Job | undefined {
  const free = running.reduce((left, job) => left - weightOf(job, cores), cores);
  const isHeld = ({ holds }: Job): boolean =>
    holds !== undefined && running.some((job) => job.holds === holds);
  return waiting.find((job) => weightOf(job, cores) <= free && !isHeld(job));
}

/** Returns the time from the start of the first job to the end of the last, if each takes `secondsOf` it. */
export function estimateSeconds(
  jobs: readonly Job[],
  cores: number,
  secondsOf: (job: Job) => number,
): number {
  const waiting = new Set(jobs);
  const ends = new Map<Job, number>();
  let now = 0;
  while (waiting.size + ends.size > 0) {
    const next = nextJob([...waiting], [...ends.keys()], cores);
    if (next === undefined) {
      now = Math.min(...ends.values());
      for (const [job, end] of ends) if (end === now) ends.delete(job);
    } else {
      waiting.delete(next);
      ends.set(next, now + secondsOf(next));
    }
  }
  return now;
}
