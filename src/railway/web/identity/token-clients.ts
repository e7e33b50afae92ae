/** Keeps one SDK client for each token in use, so that the nodes authorise and audit every call as that of the person or program that made it. */
import { type RailkvClient, RailkvError } from '../../../client/index.js';
import type { Clock, Timer } from '../../../env/env.js';

/** Each client has its own connections to the nodes. */
export const CLIENTS_MAX = 200;
export const IDLE_MS = 5 * 60_000;

interface Entry {
  readonly client: Promise<RailkvClient>;
  requests: number;
  idle?: Timer;
}

export class TokenClients {
  /** The least recently used entry comes first. */
  readonly #entries = new Map<string, Entry>();

  constructor(
    private readonly connect: (token: string) => Promise<RailkvClient>,
    private readonly clock: Clock,
  ) {}

  /** The client stays open until `work` has ended. @throws RailkvError SERVER_BUSY, or the error of connecting. */
  async use<Result>(
    token: string,
    work: (client: RailkvClient) => Promise<Result> | Result,
  ): Promise<Result> {
    const entry = this.#entries.get(token) ?? this.#open(token);
    this.#entries.delete(token);
    this.#entries.set(token, entry);
    entry.idle?.cancel();
    entry.requests += 1;
    try {
      return await work(await entry.client);
    } finally {
      entry.requests -= 1;
      if (entry.requests === 0 && this.#entries.get(token) === entry)
        entry.idle = this.clock.after(IDLE_MS, () => void this.#close(token));
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#entries.keys()].map((token) => this.#close(token)));
  }

  #open(token: string): Entry {
    if (this.#entries.size >= CLIENTS_MAX) {
      const [unused] = [...this.#entries].find(([, { requests }]) => requests === 0) ?? [];
      if (unused === undefined)
        throw new RailkvError(
          'SERVER_BUSY',
          `the gateway is serving ${CLIENTS_MAX} tokens, its maximum: try again in a second`,
        );
      void this.#close(unused);
    }
    const client = this.connect(token);
    client.catch(() => this.#entries.delete(token));
    return { client, requests: 0 };
  }

  async #close(token: string): Promise<void> {
    const entry = this.#entries.get(token);
    this.#entries.delete(token);
    entry?.idle?.cancel();
    // A failure to connect was reported to the request that waited for it.
    await entry?.client.then(
      (client) => client.close(),
      () => undefined,
    );
  }
}
