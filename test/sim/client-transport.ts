/**
 * The transport between simulated clients and nodes. It replaces the gRPC adapters on both sides, and sends bytes over the
 * simulated network. A lost message breaks its connection, so a response can be lost after its command has run.
 */

import type {
  Attempt,
  CallMetadata,
  ClientTransport,
  OutgoingStream,
  StreamEvents,
} from '../../src/client/client-transport.js';
import { closedError } from '../../src/client/lifetime.js';
import { abortReason } from '../../src/env/on-abort.js';
import { RailkvError } from '../../src/proto/errors.js';
import { ADMIN, type Method } from '../../src/proto/services.js';
import { openStream, type Served, type ServedStream, serve } from './client-services.js';
import type { Cluster } from './cluster.js';
import { CLIENTS } from './network.js';
import type { SimNode } from './sim-node.js';

/** The keepalive timeout: a connection that delivers nothing for this long is closed. */
const KEEPALIVE_MS = 5_000;
const RESET_MS = 5;

/**
 * The DNS name that clients are given, which resolves to the cluster's current machines. A fixed list of addresses is not enough,
 * because all of those machines may be gone before a client has learned of their replacements.
 */
export const CLUSTER_NAME = 'railkv.sim:7200';

const unreachable = (address: string): RailkvError =>
  new RailkvError('UNREACHABLE', `${address} cannot be reached`);

/** A client's connection to one process of a node. It does not survive a restart of the node. */
class Connection {
  readonly #life: number;
  #broken = false;
  #silent = false;

  constructor(
    private readonly cluster: Cluster,
    readonly node: SimNode,
  ) {
    this.#life = node.life;
  }

  get intact(): boolean {
    return (
      !this.#broken && this.node.up && this.node.life === this.#life && this.node.transport?.live === true
    );
  }

  /** Whether the process that accepted this connection is still running. */
  get hasProcess(): boolean {
    return this.node.up && this.node.life === this.#life;
  }

  get silent(): boolean {
    return this.#silent;
  }

  /** Sends a message to the node. Calls `arrive` when it is delivered, or `lost` if the connection breaks. */
  toNode(arrive: () => void, lost: () => void): void {
    const { network } = this.cluster;
    if (this.#swallowed(CLIENTS, this.node.id) || this.#loses(lost)) return;
    const enter = (): void => {
      if (this.intact) this.node.clock.runQueue.pass(() => this.intact && arrive());
      else this.#reset(lost);
    };
    network.carry(CLIENTS, this.node.id, enter, true);
  }

  toClient(arrive: () => void, lost: () => void): void {
    const { network } = this.cluster;
    if (!this.intact || this.#swallowed(this.node.id, CLIENTS) || this.#loses(lost)) return;
    network.carry(this.node.id, CLIENTS, arrive, true);
  }

  /**
   * Calls `lost` when the node's process exits, if the connection reset can reach the client. Returns a function that cancels
   * this.
   */
  watch(lost: () => void): () => void {
    const watched = this.node.transport?.onDeath(() => this.#reset(lost));
    return () => watched?.();
  }

  #reset(lost: () => void): void {
    const { network } = this.cluster;
    if (!network.isCut(this.node.id, CLIENTS)) network.carry(this.node.id, CLIENTS, lost, false);
  }

  /** Whether a message is dropped. Once a cut link has dropped one message, the connection delivers no later message either. */
  #swallowed(from: string, to: string): boolean {
    this.#silent ||= this.cluster.network.isCut(from, to);
    return this.#silent;
  }

  #loses(lost: () => void): boolean {
    const { network } = this.cluster;
    if (this.#broken) return true;
    if (!network.random.chance(network.weather.clientLossChance ?? 0)) return false;
    this.#broken = true;
    network.dropped += 1;
    this.cluster.time.at(this.cluster.time.nowMs + RESET_MS, lost);
    return true;
  }
}

export class SimClientTransport implements ClientTransport {
  #closed = false;
  #record = 0;

  constructor(protected readonly cluster: Cluster) {}

  unary<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    { metadata, timeoutMs, signal }: Attempt,
  ): Promise<DR> {
    const bytes = method.requestSerialize(request);
    return new Promise((resolve, reject) => {
      const { time } = this.cluster;
      const connection = this.#connect(address);
      let over = false;
      const end = (settle: () => void): void => {
        if (over) return;
        over = true;
        unwatch();
        timer.cancel();
        signal?.removeEventListener('abort', aborted);
        settle();
      };
      const lost = (): void => end(() => reject(unreachable(address)));
      const aborted = (): void => end(() => reject(signal === undefined ? undefined : abortReason(signal)));
      const timer = time.at(time.nowMs + timeoutMs, () =>
        end(() => reject(new RailkvError('DEADLINE_EXCEEDED', `${address} did not answer in time`))),
      );
      let unwatch = (): void => undefined;
      signal?.addEventListener('abort', aborted, { once: true });
      if (signal?.aborted === true) return aborted();
      if (connection === undefined) {
        time.at(time.nowMs + RESET_MS, lost);
        return;
      }
      unwatch = connection.watch(lost);
      connection.toNode(() => {
        const answer = serve(connection.node, method.path, bytes, metadata, timeoutMs);
        answer.then((served) => {
          connection.toClient(
            () => end(() => settle(served, (body) => resolve(method.responseDeserialize(body)), reject)),
            lost,
          );
        }, reject);
      }, lost);
    });
  }

  /** Not simulated, because only audits use server streams, and the simulator inspects replicas directly. */
  /** Only the export of a replica is simulated, and it bypasses the network. */
  async *serverStream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    _attempt: Attempt,
  ): AsyncIterable<DR> {
    const { scanReplica } = ADMIN;
    if (method.path !== scanReplica.path)
      throw new RailkvError('NOT_IMPLEMENTED', `${method.path} is not simulated`);
    const node = this.cluster.live().find((each) => each.address === address);
    if (node === undefined) throw unreachable(address);
    for await (const chunk of node.services.admin.scanReplica(
      scanReplica.requestDeserialize(method.requestSerialize(request)),
    ))
      yield method.responseDeserialize(scanReplica.responseSerialize(chunk));
  }

  stream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    events: StreamEvents<DR>,
    metadata: CallMetadata,
  ): OutgoingStream<Q> {
    const { time } = this.cluster;
    if (this.#closed) {
      // Like the real transport, report the error through `closed` instead of throwing.
      time.at(time.nowMs, () => events.closed(closedError()));
      return { write: () => true, end() {}, cancel() {} };
    }
    const connection = this.#connect(address);
    let over = false;
    let heardMs = time.nowMs;
    let unwatch = (): void => undefined;
    let served: ServedStream | undefined;
    /** Ends the stream. The node notices after a connection reset, or after the keepalive timeout if the link is cut. */
    const leave = (): void => {
      over = true;
      unwatch();
      const end = served?.end;
      if (end === undefined) return;
      time.at(time.nowMs + (connection?.silent ? KEEPALIVE_MS : RESET_MS), () => {
        if (connection?.hasProcess) end();
      });
    };
    const close = (error: RailkvError | undefined): void => {
      if (over) return;
      leave();
      events.closed(error);
    };
    const lost = (): void => close(unreachable(address));
    const live = (act: () => void) => (): void => {
      if (over) return;
      heardMs = time.nowMs;
      act();
    };
    const keepAlive = (): void => {
      if (over) return;
      const cut = connection === undefined || connection.silent || !connection.intact;
      if (cut && time.nowMs - heardMs >= KEEPALIVE_MS) lost();
      else time.at(time.nowMs + KEEPALIVE_MS / 2, keepAlive);
    };
    if (connection === undefined) time.at(time.nowMs + RESET_MS, lost);
    else {
      unwatch = connection.watch(lost);
      keepAlive();
      connection.toNode(
        () =>
          connection.toClient(
            live(() => events.opened()),
            lost,
          ),
        lost,
      );
    }
    return {
      write: (message) => {
        if (this.#closed) return true;
        const bytes = method.requestSerialize(message);
        connection?.toNode(() => {
          if (over) return;
          served ??= openStream(connection.node, method.path, metadata, (batch) =>
            connection.toClient(
              live(() => events.message(method.responseDeserialize(batch))),
              lost,
            ),
          );
          served.take(bytes);
        }, lost);
        return true;
      },
      end: leave,
      cancel: leave,
    };
  }

  close(): Promise<void> {
    this.#closed = true;
    return Promise.resolve();
  }

  #connect(address: string): Connection | undefined {
    if (this.#closed) throw closedError();
    const named = this.cluster.nodes.find((candidate) => candidate.address === address);
    const node = address === CLUSTER_NAME ? this.#behindTheName() : named;
    return node?.transport?.live === true ? new Connection(this.cluster, node) : undefined;
  }

  /**
   * Resolves the cluster's DNS name to a node that accepts connections, as grpc-js does. Each call picks the next such node,
   * because a client uses the name only while its known nodes are unresponsive, and does not stay connected to it.
   */
  #behindTheName(): SimNode | undefined {
    const { nodes, network } = this.cluster;
    this.#record += 1;
    const reachable = nodes.filter(
      ({ id, transport }) => transport?.live === true && !network.isCut(CLIENTS, id),
    );
    return reachable[this.#record % Math.max(1, reachable.length)];
  }
}

function settle(served: Served, resolve: (body: Buffer) => void, reject: (error: unknown) => void): void {
  if (served.kind === 'answer') resolve(served.bytes);
  else reject(served.error());
}
