/**
 * The transport of the SDK client that serves one typed call inside a node. It runs each request on this node, or forwards it over
 * the peer connection, and always under the identity of the typed call's caller.
 */

import type {
  Attempt,
  ClientTransport,
  OutgoingStream,
  StreamEvents,
} from '../../client/client-transport.js';
import { failureOf } from '../../edge/failure.js';
import { abortReason, onAbort } from '../../env/on-abort.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import type { Caller } from '../../proto/principal.js';
import { FORWARDING, type Method, PLACEMENT, queryName, TICKETS } from '../../proto/services.js';
import type { ForwardedCalls } from '../forwarding/forwarded-calls.js';
import type { Forwarder } from '../forwarding/forwarder.js';
import type { NodeRef } from '../host/node/node-core.js';

/** The address under which the client first knows this node. */
export const OWN_ADDRESS = 'this-node:0';

/** The parts of a node through which requests run. */
export interface CallPaths {
  readonly node: NodeRef<'env' | 'config' | 'liveness' | 'view' | 'isolation'>;
  readonly here: ForwardedCalls;
  readonly forwarder: Forwarder;
}

/** A typed call, as the node's listener admitted it. */
export interface Origin {
  readonly caller: Caller;
  /** The caller's address and port, for the audit log. */
  readonly from: string;
  /** Absolute time in milliseconds since the epoch, or Infinity. */
  readonly deadlineMs: number;
  /** Aborts when the call ends for any reason. Watches can share a transport, whose signal then aborts when the last has ended. */
  readonly signal: AbortSignal;
  /** Set if the call is a watch. */
  readonly pacing?: WatchPacing;
}

export interface WatchPacing {
  /** Returns how many pages of its backlog the watch may read or hold now. */
  backlogPages(): number;
  /** Resolves at the watch's next turn as bulk work. */
  turn(): Promise<void>;
}

/** A watch processes a larger page from another node as bulk work, because it has had a turn only at that node. */
const SMALL_PAGE_BYTES = 64 * 1_024;

export class NodeTransport implements ClientTransport {
  /** Makes the client send most queries as unary calls, because a client of one call has nothing to batch. */
  readonly callersVary = true;
  /** The error of the latest request that failed. It explains a call that runs out of time. */
  lastError: RailkvError | undefined;

  constructor(
    private readonly paths: CallPaths,
    private readonly origin: Origin,
  ) {}

  get backlogReadsMax(): number | undefined {
    return this.origin.pacing?.backlogPages();
  }

  isSlow(address: string): boolean {
    const { liveness } = this.paths.node.core;
    const nodeId = this.#nodeAt(address);
    // A very slow node alternates between the two states.
    return liveness.isSlow(nodeId) || !liveness.isReachable(nodeId);
  }

  async unary<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    { timeoutMs, signal }: Attempt,
  ): Promise<DR> {
    if (signal?.aborted === true) throw abortReason(signal);
    const deadlineMs = this.paths.node.core.env.clock.wallMs() + timeoutMs;
    const bytes = method.requestSerialize(request);
    const response = await new Promise<Buffer>((resolve, reject) => {
      const stopListening = onAbort(signal, () => reject(abortReason(signal)));
      const sent =
        method.path === FORWARDING.forward.path
          ? this.#forward(bytes, deadlineMs)
          : this.#sendTo(address, method, bytes, deadlineMs, this.origin.pacing && signal);
      sent.finally(stopListening).then(resolve, reject);
    });
    return method.responseDeserialize(response);
  }

  serverStream(): never {
    throw noStreams();
  }

  /** Sends each command of an ExecuteStream as a call of Execute. The client replaces any other stream with unary calls. */
  stream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    events: StreamEvents<DR>,
  ): OutgoingStream<Q> {
    const { executeStream } = TICKETS;
    this.paths.node.core.env.clock.soon(() =>
      method.path === executeStream.path ? events.opened() : events.closed(noStreams()),
    );
    const reply = (outcome: pb.Outcome.$Properties): void =>
      events.message(method.responseDeserialize(executeStream.responseSerialize({ outcomes: [outcome] })));
    return {
      write: (batch) => {
        for (const command of executeStream.requestDeserialize(method.requestSerialize(batch)).commands)
          void this.#execute(address, command).then(reply);
        return true;
      },
      end() {},
      cancel() {},
    };
  }

  async close(): Promise<void> {}

  async #execute(
    address: string,
    { sequence, routed, command }: pb.SequencedCommand,
  ): Promise<pb.Outcome.$Properties> {
    const { execute } = TICKETS;
    try {
      const request = execute.requestSerialize({ routed: routed ?? null, command });
      const response = await this.#sendTo(address, execute, request, this.origin.deadlineMs);
      return { sequence, answer: execute.responseDeserialize(response).answer ?? null };
    } catch (error) {
      return { sequence, failure: failureOf(error, this.paths.node.core.env.log) };
    }
  }

  /** Serves the client's request to reach a leader through another node. A call takes one hop, so this node sends it itself. */
  async #forward(bytes: Buffer, deadlineMs: number): Promise<Buffer> {
    const { requestDeserialize, responseSerialize } = FORWARDING.forward;
    return responseSerialize({ response: await this.#send(requestDeserialize(bytes), deadlineMs) });
  }

  /**
   * @param signal Cancels the request instead of the origin's signal.
   * @throws RailkvError UNREACHABLE if the request was not sent, or if it is a read that got no response.
   */
  async #sendTo(
    address: string,
    method: { readonly path: string },
    request: Buffer,
    deadlineMs: number,
    signal?: AbortSignal,
  ): Promise<Buffer> {
    const { config, liveness } = this.paths.node.core;
    const nodeId = method.path === PLACEMENT.getCluster.path ? config.nodeId : this.#nodeAt(address);
    const name = queryName(method);
    if (nodeId !== config.nodeId && !liveness.isReachable(nodeId)) {
      this.lastError = new RailkvError(
        'UNREACHABLE',
        `node ${config.nodeId} cannot forward the call to node ${nodeId}, because that node does not respond: retry, or call another node`,
      );
      throw this.lastError;
    }
    try {
      return await this.#send({ nodeId, method: name, request }, deadlineMs, signal);
    } catch (error) {
      const isLost = error instanceof RailkvError && error.reason === 'UNKNOWN';
      if (!isLost || method.path === TICKETS.execute.path) throw error;
      throw new RailkvError('UNREACHABLE', error.message, { cause: error });
    }
  }

  #nodeAt(address: string): string {
    const { config, view } = this.paths.node.core;
    if (address === OWN_ADDRESS) return config.nodeId;
    const hasAddress = ({ clientAddress }: { clientAddress: string }): boolean => clientAddress === address;
    return (
      view.nodes().find((each) => each.state !== 'removed' && hasAddress(each))?.node ??
      config.nodes.find(hasAddress)?.nodeId ??
      address
    );
  }

  async #send(asked: pb.ForwardRequest, deadlineMs: number, signal = this.origin.signal): Promise<Buffer> {
    const { node, here, forwarder } = this.paths;
    const { caller, from, pacing } = this.origin;
    if (signal.aborted) throw abortReason(signal);
    try {
      if (asked.nodeId === node.core.config.nodeId)
        return await here.run(caller, from, asked, deadlineMs, signal);
      const { response } = await forwarder.forward(caller, from, asked, deadlineMs, signal);
      if (response.length > SMALL_PAGE_BYTES) await pacing?.turn();
      return Buffer.from(response);
    } catch (error) {
      if (error instanceof RailkvError) this.lastError = error;
      throw error;
    }
  }
}

const noStreams = (): RailkvError =>
  new RailkvError('NOT_IMPLEMENTED', 'a node forwards only unary calls for a typed call');
