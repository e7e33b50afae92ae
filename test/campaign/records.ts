/** Stores each attempt of a job as a result file and a log, in a folder for its commit. */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CampaignError } from './campaign-error.js';

export interface Attempt {
  readonly job: string;
  readonly commit: string;
  readonly command: string;
  readonly startedAt: string;
  readonly seconds: number;
  /** Absent if the job passed. */
  readonly failure?: string;
  /** The figures that the job printed, each with its target. */
  readonly figures?: readonly string[];
}

type AttemptKey = Pick<Attempt, 'job' | 'commit' | 'startedAt'>;

function readAttempt(path: string): Attempt {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Attempt;
  } catch (error) {
    throw new CampaignError(
      `cannot read ${path} (${(error as Error).message}): delete it, and repeat its job with --again`,
    );
  }
}

export class Records {
  constructor(readonly folder: string) {}

  /** Returns the attempts on these commits, in the order of the commits and then newest first. */
  read(commits: readonly string[]): Attempt[] {
    return commits
      .map((commit) => join(this.folder, commit))
      .filter((folder) => existsSync(folder))
      .flatMap((folder) =>
        readdirSync(folder)
          .filter((name) => name.endsWith('.json'))
          .map((name) => readAttempt(join(folder, name)))
          .sort((a, b) => Date.parse(b.startedAt) - Date.parse(a.startedAt)),
      );
  }

  prepare(commit: string): void {
    try {
      // Git must ignore a new folder, because the logs would otherwise count as a change of the checkout.
      if (mkdirSync(this.folder, { recursive: true }) !== undefined)
        writeFileSync(join(this.folder, '.gitignore'), '*\n');
      mkdirSync(join(this.folder, commit), { recursive: true });
    } catch (error) {
      throw new CampaignError(`${(error as Error).message}: choose another folder with --records`);
    }
  }

  logOf(attempt: AttemptKey): string {
    return this.#pathOf(attempt, 'log');
  }

  /** The file is renamed into place, so that a crash leaves a whole result or none. */
  add(attempt: Attempt): void {
    const temporary = this.#pathOf(attempt, 'tmp');
    writeFileSync(temporary, `${JSON.stringify(attempt)}\n`, { flush: true });
    renameSync(temporary, this.#pathOf(attempt, 'json'));
  }

  #pathOf({ job, commit, startedAt }: AttemptKey, extension: string): string {
    return join(
      this.folder,
      commit,
      `${job.replaceAll('/', '.')}.${startedAt.replace(/\W/g, '')}.${extension}`,
    );
  }
}
