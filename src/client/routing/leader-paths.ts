/**
 * Chooses how a request reaches the leader of a group: directly, or through another node if this client cannot reach the leader.
 * That node forwards the request over its peer connection (forwarding.proto).
 */
import { RailkvError } from '../../proto/errors.js';
import { hasNothingReadFlag } from '../../proto/nothing-read.js';
import { FORWARDING, type Method, queryName } from '../../proto/services.js';
import type { Attempt, ClientTransport } from '../client-transport.js';
import type { NodeDirectory } from './node-directory.js';
import type { RouteCache } from './route-cache.js';

export interface LeaderPath {
  /** The address to which the request is sent. */
  readonly address: string;
  /** Set if the node at `address` forwards the request to this leader. */
  readonly forwardTo?: { readonly nodeId: string; readonly address: string };
}

/** Returns the address of the node that serves a request on this path, and to which its errors refer. */
export const servedAt = ({ address, forwardTo }: LeaderPath): string => forwardTo?.address ?? address;

export class LeaderPaths {
  /**
   * The last node that could not reach a leader. Another is preferred even if the call has already tried it, because the only node
   * that reaches the leader may be the one that has just named it.
   */
  #failedForwarder: string | undefined;

  constructor(
    private readonly transport: ClientTransport,
    private readonly directory: NodeDirectory,
    private readonly routes: RouteCache,
  ) {}

  /** Returns undefined if the leader is unknown, was already `tried`, or is unreachable while no node can forward to it. */
  to(group: number, tried: ReadonlySet<string>): LeaderPath | undefined {
    const { directory } = this;
    const nodeId = this.routes.leaders.get(group);
    const leader = nodeId === undefined ? undefined : directory.addressOf(nodeId);
    if (nodeId === undefined || leader === undefined) return undefined;
    if (!directory.isUnavailable(leader)) return tried.has(leader) ? undefined : { address: leader };
    const able = [...directory.nodes.values()].filter((each) => !directory.isUnavailable(each));
    const preferred = able.filter((each) => each !== this.#failedForwarder);
    const address = directory.pick(preferred.length > 0 ? preferred : able, tried);
    return address === undefined ? undefined : { address, forwardTo: { nodeId, address: leader } };
  }

  /**
   * Makes one attempt at a unary method.
   * @throws The same errors as `ClientTransport.unary`, but UNKNOWN if a forwarded request may have run.
   */
  async call<Q, DQ extends Q, R, DR extends R>(
    { address, forwardTo }: LeaderPath,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): Promise<DR> {
    if (forwardTo === undefined) return await this.transport.unary(address, method, request, attempt);
    const asked = {
      nodeId: forwardTo.nodeId,
      method: queryName(method),
      request: method.requestSerialize(request),
    };
    try {
      const { response } = await this.transport.unary(address, FORWARDING.forward, asked, attempt);
      return method.responseDeserialize(Buffer.from(response));
    } catch (error) {
      throw error instanceof RailkvError ? this.#forwardingError(error, address) : error;
    }
  }

  #forwardingError(error: RailkvError, address: string): RailkvError {
    if (error.reason === 'NO_LEADER') this.#failedForwarder = address;
    // A SERVER_BUSY with a cause comes from gRPC, which may reset a call that the node has already read.
    const isReset = error.reason === 'SERVER_BUSY' && error.cause !== undefined;
    const isUnanswered = isReset || error.reason === 'DEADLINE_EXCEEDED' || error.reason === 'UNREACHABLE';
    if (!isUnanswered || hasNothingReadFlag(error)) return error;
    this.directory.markUnavailable(address);
    return new RailkvError('UNKNOWN', `the request was sent through ${address}, but no response arrived`, {
      cause: error,
    });
  }
}
