/**
 * Keeps the shared streams of a client, by address. A stream is authenticated once, when it opens, so new credentials get new streams,
 * and the old streams end when their requests have finished.
 */
import type { CallMetadata, ClientTransport, Credentials } from '../client-transport.js';

interface Pooled {
  readonly requests: number;
  retire(): void;
  close(): void;
}

export class StreamPool<Stream extends Pooled> {
  readonly #streams = new Map<string, Stream[]>();
  #retired: Stream[] = [];
  #credentials: Credentials | undefined;

  /** @param requestsMax A stream with this many requests gets no more, and a further one is opened. */
  constructor(
    private readonly transport: ClientTransport,
    private readonly metadata: () => CallMetadata,
    private readonly create: (address: string, metadata: () => CallMetadata) => Stream,
    private readonly requestsMax = Infinity,
  ) {}

  /** Returns the stream for the next request to the address. */
  to(address: string): Stream {
    const credentials = this.transport.credentials?.();
    if (credentials !== this.#credentials) this.#retireAll();
    this.#credentials = credentials;
    const streams = this.#streams.get(address) ?? [];
    for (const stream of streams) if (stream.requests < this.requestsMax) return stream;
    const stream = this.create(address, () => ({ ...this.metadata(), ...(credentials && { credentials }) }));
    this.#streams.set(address, [...streams, stream]);
    return stream;
  }

  #retireAll(): void {
    const current = [...this.#streams.values()].flat();
    for (const stream of current) stream.retire();
    this.#retired = [...this.#retired.filter(({ requests }) => requests > 0), ...current];
    this.#streams.clear();
  }

  close(): void {
    for (const stream of [this.#retired, ...this.#streams.values()].flat()) stream.close();
    this.#retired = [];
    this.#streams.clear();
  }
}
