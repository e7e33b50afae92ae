/**
 * Keeps a node's list of withdrawn holders in its data directory, which needs no quorum, and merges it with the cluster's
 * (rules/cluster/withdrawal-keys.ts). A withdrawal in the file of one node thereby reaches all of them, and outlasts the file.
 */

import { join } from 'node:path';
import {
  formatRecord,
  formatWithdrawals,
  mergeRecords,
  newsIn,
  parseRecord,
  parseWithdrawals,
  type WithdrawalRecords,
} from '../../edge/identity/withdrawals.js';
import { describe } from '../../env/describe.js';
import type { Env } from '../../env/env.js';
import { FILES_POLL_MS } from '../../env/file-set.js';
import { inParallel } from '../../env/in-parallel.js';
import { PeriodicTask } from '../../env/periodic-task.js';
import { sleep } from '../../env/sleep.js';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { KEYS } from '../../proto/services.js';
import { WITHDRAWAL_KEYS, WITHDRAWAL_WRITER } from '../../rules/cluster/withdrawal-keys.js';
import type { TypedService } from '../node-api.js';
import { readIfThere, writeDurably } from './durable-file.js';
import { NodeStartError } from './start-error.js';
import type { WithdrawalList } from './withdrawal-list.js';

/** How long a start waits for the cluster's list. It then goes on, because an operator must reach a node that has no quorum. */
const START_WAIT_MS = 5_000;
const START_RETRY_MS = 100;
const CALL_MS = 5_000;
const PAGE = 1_000;
const WRITE_CONCURRENCY = 16;

const copyIn = (directory: string): string => join(directory, 'withdrawals');

/** Gives a restored data directory the withdrawals in its snapshot's keys, so that they apply before it has a quorum. */
export function seedWithdrawals(directory: string, keys: readonly string[]): void {
  const records = recordsOfKeys(keys);
  if (records.size > 0) writeDurably(copyIn(directory), formatWithdrawals(records));
}

/** Returns the records among the given plain keys. */
const recordsOfKeys = (keys: readonly string[]): WithdrawalRecords =>
  mergeRecords(
    keys.flatMap((key) => {
      const parsed = key.startsWith(WITHDRAWAL_KEYS) && parseRecord(key.slice(WITHDRAWAL_KEYS.length));
      return parsed ? [parsed] : [];
    }),
  );

export class NodeWithdrawals {
  readonly #task: PeriodicTask;
  #isStopped = false;

  constructor(
    private readonly env: Env,
    private readonly list: WithdrawalList,
    private readonly directory: string,
    private readonly typed: Pick<TypedService, 'call'>,
  ) {
    this.#task = new PeriodicTask(env.clock, FILES_POLL_MS, async () => void (await this.#merge()));
  }

  /**
   * Call it once the store is open, and before clients are served.
   * @throws NodeStartError CREDENTIALS if the copy in the data directory is invalid
   */
  async start(): Promise<void> {
    const { env, list } = this;
    const path = copyIn(this.directory);
    let stored: string;
    try {
      stored = readIfThere(path) ?? '';
      list.add(parseWithdrawals(stored));
    } catch (error) {
      throw new NodeStartError(
        'CREDENTIALS',
        `${path}: ${describe(error)}: delete this copy, and the node takes the withdrawn holders from the cluster and from withdrawn.txt`,
      );
    }
    const store = (): void => {
      try {
        writeDurably(path, list.text);
      } catch (error) {
        env.fatal('the list of withdrawn holders could not be written', error);
      }
    };
    if (list.text !== stored) store();
    list.listeners.push(store);
    const untilMs = env.clock.monotonicMs() + START_WAIT_MS;
    while (env.clock.monotonicMs() < untilMs && !(await this.#merge(untilMs)))
      await sleep(env.clock, START_RETRY_MS);
    this.#task.start();
    // A snapshot that is saved right after a withdrawal should contain it.
    list.listeners.push(() => {
      this.#task.stop();
      if (!this.#isStopped) this.#task.start({ immediately: true });
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#task.stop();
  }

  /**
   * Gives each of the two lists the records of the other. Nodes may do this concurrently, because keys are only added, and a node
   * repeats it whenever the stored digest is not its own.
   * @returns False if the cluster was unavailable.
   */
  async #merge(untilMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    const { env, list } = this;
    const call = async <Response>(path: string, request: object): Promise<Response> => {
      const timeoutMs = Math.min(CALL_MS, untilMs - env.clock.monotonicMs());
      return (await this.typed.call(
        path,
        WITHDRAWAL_WRITER,
        '',
        request,
        env.clock.wallMs() + timeoutMs,
      )) as Response;
    };
    const put = async (rest: string, text: string): Promise<void> =>
      await call(KEYS.put.path, new pb.PutKeyRequest({ key: WITHDRAWAL_KEYS + rest, text }));
    try {
      const { value } = await call<pb.GetKeyResponse>(KEYS.get.path, { key: WITHDRAWAL_KEYS });
      if (value ? Buffer.from(value).toString() === list.digest : list.records.size === 0) return true;
      const keys: string[] = [];
      let start = '';
      do {
        const request = new pb.ScanKeysRequest({ prefix: WITHDRAWAL_KEYS, start, limit: PAGE });
        const page = await call<pb.ScanKeysResponse>(KEYS.scan.path, request);
        keys.push(...page.pairs.map(({ key }) => key));
        start = page.nextStart;
      } while (start !== '');
      const replicated = recordsOfKeys(keys);
      list.add(replicated);
      const { records, digest } = list;
      await inParallel([...newsIn(records, replicated)], WRITE_CONCURRENCY, (news) =>
        put(formatRecord(...news), ''),
      );
      if (records.size > 0) await put('', digest);
      return true;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      env.log.debug({ why: error.message }, "the withdrawn holders could not be compared with the cluster's");
      return false;
    }
  }
}
