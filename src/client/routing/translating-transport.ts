/**
 * Lets a client work from outside the cluster's network, as behind the published ports of containers, NAT or a tunnel.
 *
 * The rest of the SDK addresses a node as the cluster announces it, for example `n1:7201`. If that address cannot be reached, but the
 * seed `localhost:7201` responds as n1, this transport dials the seed instead. `ConnectOptions.addressMap` adds fixed translations.
 * A wrong translation costs attempts but no correctness, because a node checks by itself whether it may serve a request.
 */
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { type Method, PLACEMENT } from '../../proto/services.js';
import type {
  Attempt,
  CallMetadata,
  ClientTransport,
  Credentials,
  OutgoingStream,
  StreamEvents,
} from '../client-transport.js';
import type { ConnectOptions } from '../options.js';

/** The timeout of one probe. `connect` waits for at most three in a row. */
const PROBE_MS = 1_000;
/**
 * While translations are in use, calls have them checked this often in the background, because a seed that was down may have
 * returned, and a load balancer may lead to another node now.
 */
export const RECHECK_MS = 5_000;

type Description = Pick<pb.GetClusterResponse, 'clusterId' | 'answeredBy' | 'nodes'>;

export class TranslatingTransport implements ClientTransport {
  readonly callersVary: boolean;
  readonly #seeds: readonly string[];
  readonly #fixed: ReadonlyMap<string, string>;
  /** The seed that stands for each announced address that cannot be reached. */
  readonly #learned = new Map<string, string>();
  /** The metadata of the probes. It is set when a node has first described the cluster. */
  #metadata: CallMetadata | undefined;
  /** In monotonic milliseconds. It is infinite while no seed stands for a node, and during a check. */
  #checkDueMs = Number.POSITIVE_INFINITY;

  /** @throws RailkvError INVALID_REQUEST if `addressMap` has an invalid address. */
  constructor(
    private readonly inner: ClientTransport,
    private readonly clock: Clock,
    { seeds, addressMap = {} }: Pick<ConnectOptions, 'seeds' | 'addressMap'>,
  ) {
    this.callersVary = inner.callersVary === true;
    this.#seeds = seeds;
    this.#fixed = new Map(Object.entries(addressMap));
    const invalid = [...this.#fixed].flat().find((address) => !/^.+:\d+$/.test(address));
    if (invalid === undefined) return;
    void inner.close();
    throw new RailkvError('INVALID_REQUEST', `${invalid} in addressMap is not host:port, such as n1:7201`);
  }

  credentials(): Credentials | undefined {
    return this.inner.credentials?.();
  }

  unary<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): Promise<DR> {
    const call = this.inner.unary(this.#dialled(address), method, request, attempt);
    if (this.#metadata === undefined && method.path === PLACEMENT.getCluster.path)
      return call.then(async (response) => {
        await this.#begin(address, response as Description, attempt.metadata);
        return response;
      });
    if (!this.#isUntranslated(address)) return call;
    return call.catch((error: unknown) => {
      throw error instanceof RailkvError ? this.#explained(error, address) : error;
    });
  }

  serverStream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): AsyncIterable<DR> {
    return this.inner.serverStream(this.#dialled(address), method, request, attempt);
  }

  stream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    events: StreamEvents<DR>,
    metadata: CallMetadata,
  ): OutgoingStream<Q> {
    const explaining: StreamEvents<DR> = {
      opened: () => events.opened(),
      message: (message) => events.message(message),
      drained: () => events.drained(),
      closed: (error) => events.closed(error && this.#explained(error, address)),
    };
    const listener = this.#isUntranslated(address) ? explaining : events;
    return this.inner.stream(this.#dialled(address), method, listener, metadata);
  }

  close(): Promise<void> {
    return this.inner.close();
  }

  #dialled(address: string): string {
    if (this.#learned.size > 0 && this.clock.monotonicMs() >= this.#checkDueMs) void this.#check(this.#seeds);
    return this.#fixed.get(address) ?? this.#learned.get(address) ?? address;
  }

  /** A client whose first seed is an announced address, or whose node is also reachable directly, is inside the cluster's network. */
  async #begin(seed: string, description: Description, { caller }: CallMetadata): Promise<void> {
    this.#metadata = { caller, cluster: description.clusterId };
    await this.#learn(seed, description);
    if (this.#learned.size > 0) await this.#check(this.#seeds.filter((other) => other !== seed));
  }

  /** A seed that does not respond keeps its node, which is probably only down. The promise never rejects. */
  async #check(seeds: readonly string[]): Promise<void> {
    this.#checkDueMs = Number.POSITIVE_INFINITY;
    await Promise.all(
      seeds.map(async (seed) => {
        const description = await this.#describe(seed);
        if (description !== undefined) await this.#learn(seed, description);
      }),
    );
    this.#checkDueMs = this.clock.monotonicMs() + RECHECK_MS;
  }

  /** Decides whether `seed` stands for the node that has responded at it. */
  async #learn(seed: string, { answeredBy, nodes }: Description): Promise<void> {
    const announced = nodes.find(({ nodeId }) => nodeId === answeredBy)?.clientAddress;
    if (!announced || announced === seed || this.#fixed.has(announced)) return;
    const isReachable = (await this.#describe(announced))?.answeredBy === answeredBy;
    for (const [address, standIn] of this.#learned) if (standIn === seed) this.#learned.delete(address);
    if (isReachable) this.#learned.delete(announced);
    else this.#learned.set(announced, seed);
  }

  /** Returns undefined if no node of this cluster responds at the address. */
  async #describe(address: string): Promise<Description | undefined> {
    const metadata = this.#metadata;
    if (metadata === undefined) return undefined;
    const dialled = this.#fixed.get(address) ?? address;
    return await this.inner
      .unary(dialled, PLACEMENT.getCluster, {}, { metadata, timeoutMs: PROBE_MS })
      .catch(() => undefined);
  }

  /** Whether the client is outside the cluster's network, and knows no other way to this announced address. */
  #isUntranslated(address: string): boolean {
    if (this.#learned.size === 0) return false;
    return !(this.#learned.has(address) || this.#fixed.has(address) || this.#seeds.includes(address));
  }

  #explained(error: RailkvError, address: string): RailkvError {
    if (error.reason !== 'UNREACHABLE') return error;
    return new RailkvError(
      error.reason,
      `${error.message}; this client seems to be outside the cluster's network, so give it another address for ${address}: a further seed for a node, or for a service process the option addressMap (in the CLI, RAILKV_ADDRESS_MAP=${address}=HOST:PORT)`,
      { metadata: { ...error.metadata }, cause: error.cause },
    );
  }
}
