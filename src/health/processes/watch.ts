/**
 * Polls a running cluster, and reports when a fault of the services or a problem of the outbox begins and ends. A poll reads neither
 * the groups nor the timetable, so its cost does not grow with the cluster's data.
 */
import { type RailkvClient, RailkvError } from '../../client/index.js';
import { viewCluster } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import { askGivenUp, outboxProblems } from './outbox.js';
import { askServices, classifyLostNodes, serviceProblems } from './services.js';

const POLL_MS = 2_000;

export interface WatchOptions {
  readonly connect: () => Promise<RailkvClient>;
  /** The problems that the user has seen already. They are not reported again. */
  readonly shown: readonly Problem[];
  readonly began: (problem: Problem) => void;
  readonly ended: (problem: Problem) => void;
  readonly wait: (ms: number) => Promise<void>;
  /** The watch returns as soon as this resolves, even during a poll. */
  readonly stopped: Promise<unknown>;
}

export async function watchServices(options: WatchOptions): Promise<void> {
  const { connect, wait, stopped } = options;
  const changes = new Changes(options);
  let client: RailkvClient | undefined;
  let isStopped = false;
  const poll = async (): Promise<void> => {
    try {
      client ??= await connect();
      const problems = isStopped ? undefined : await problemsNow(client);
      if (problems !== undefined && !isStopped) changes.report(problems);
    } catch (error) {
      // The nodes are down or busy, which `railkv status` reports. The next poll tries again.
      if (!(error instanceof RailkvError)) throw error;
    }
  };
  const loop = async (): Promise<void> => {
    for (await wait(POLL_MS); !isStopped; await wait(POLL_MS)) await poll();
    await client?.close(); // A connection may have been opened after the stop.
  };
  try {
    await Promise.race([stopped, loop()]);
  } finally {
    isStopped = true;
    await client?.close();
  }
}

/** Returns undefined while no service process is connected, because it is then unknown whether the services' faults have ended. */
async function problemsNow(client: RailkvClient): Promise<Problem[] | undefined> {
  const view = await viewCluster(client, {}, { groups: false });
  if (view.cluster.services.length === 0) return undefined;
  const [asked, givenUp] = await Promise.all([
    askServices(client, view.cluster.services, {}),
    askGivenUp(client, view, {}),
  ]);
  const services = asked.map((service) => classifyLostNodes(service, view));
  return [...serviceProblems(services), ...outboxProblems({ ...view, services, givenUp })];
}

/**
 * Reports the start or the end of a problem only when two consecutive polls agree. A backlog that a newly started service process
 * clears immediately is therefore not reported.
 */
class Changes {
  /** The problems that were reported and that a poll has confirmed. */
  readonly #open = new Map<string, Problem>();
  readonly #shownBefore: Set<string>;
  #previous: ReadonlySet<string> = new Set();

  constructor(private readonly options: Pick<WatchOptions, 'shown' | 'began' | 'ended'>) {
    this.#shownBefore = new Set(options.shown.map(keyOf));
  }

  report(problems: readonly Problem[]): void {
    const current = new Set(problems.map(keyOf));
    for (const [key, problem] of this.#open) {
      if (current.has(key) || this.#previous.has(key)) continue;
      this.#open.delete(key);
      if (!problems.some(({ kind }) => kind === problem.kind)) this.options.ended(problem);
    }
    for (const problem of problems.filter((each) => !this.#open.has(keyOf(each)))) {
      const key = keyOf(problem);
      if (this.#shownBefore.delete(key)) this.#open.set(key, problem);
      else if (this.#previous.has(key)) {
        this.#open.set(key, problem);
        this.options.began(problem);
      }
    }
    this.#shownBefore.clear();
    this.#previous = current;
  }
}

/**
 * Returns the key that identifies a problem across polls. A problem about a file that a service rejected is identified by its
 * message, which changes only when the file does. Each rejected version of the file is therefore reported. Other problems are
 * identified by their kind, because their messages contain changing counts and ages.
 */
const keyOf = ({ kind, message }: Problem): string => (kind.endsWith('-rejected') ? message : kind);
