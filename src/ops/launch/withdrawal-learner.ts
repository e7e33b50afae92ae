/**
 * Adds the nodes' withdrawals to the list of a service process or a gateway. Such a process stores nothing, so after a restart it
 * would otherwise know only its file, which may be old or missing.
 */
import { type RailkvClient, RailkvError } from '../../client/index.js';
import { parseWithdrawals } from '../../edge/identity/withdrawals.js';
import type { Clock } from '../../env/env.js';
import { FILES_POLL_MS } from '../../env/file-set.js';
import { PeriodicTask } from '../../env/periodic-task.js';
import type { WithdrawalList } from '../../server/main/withdrawal-list.js';

export class WithdrawalLearner {
  readonly #task: PeriodicTask;
  #client: RailkvClient | undefined;
  /** The digests of the lists that the nodes had last. */
  #known: readonly string[] = [];

  constructor(
    private readonly list: WithdrawalList,
    clock: Clock,
  ) {
    this.#task = new PeriodicTask(clock, FILES_POLL_MS, async () => {
      try {
        if (this.#client !== undefined) await this.#learn(this.#client);
      } catch (error) {
        if (!(error instanceof RailkvError)) throw error;
      }
    });
  }

  /**
   * Returns the client once a node has sent its list, so that the process serves no caller before that.
   * @throws RailkvError if no node responds, after closing the client
   */
  async through(client: RailkvClient): Promise<RailkvClient> {
    try {
      await this.#learn(client);
    } catch (error) {
      await client.close();
      throw error;
    }
    this.#client = client;
    return client;
  }

  start(): void {
    this.#task.start();
  }

  stop(): void {
    this.#task.stop();
  }

  async #learn({ cluster }: RailkvClient): Promise<void> {
    const lists = await cluster.withdrawals([this.list.digest, ...this.#known], { timeoutMs: FILES_POLL_MS });
    for (const text of new Set(lists.map((each) => each.text))) this.list.add(parseWithdrawals(text));
    this.#known = [...new Set(lists.map(({ digest }) => digest))];
  }
}
