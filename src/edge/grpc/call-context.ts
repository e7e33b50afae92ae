/**
 * Checks a call before its message is decoded: the caller's identity and role, the cluster id that it expects, and its deadline.
 * This file has the `CallerIdentity` for clusters without TLS, and `secure-identity.ts` has the one for clusters with TLS.
 */

import type { Metadata } from '@grpc/grpc-js';
import { RailkvError } from '../../proto/errors.js';
import { CALLER_SHAPE, type Caller } from '../../proto/principal.js';
import { CALLER_METADATA, CLUSTER_METADATA, RPCS } from '../../proto/services.js';
import { type Audit, auditedCall } from '../identity/audit.js';
import { authoriseCall } from '../identity/permissions.js';

export interface CallContext {
  readonly path: string;
  readonly caller: Caller;
  /** Wall-clock time in milliseconds. It is slightly earlier than the gRPC deadline, so that a response can still arrive in time. */
  readonly deadlineMs: number;
}

/** The members that all kinds of grpc-js server calls have in common. */
export interface IncomingCall {
  readonly metadata: Metadata;
  getDeadline(): Date | number;
  getPath(): string;
  getPeer(): string;
}

export interface CallerIdentity {
  /** @throws RailkvError UNAUTHENTICATED */
  identify(call: IncomingCall): Caller;
}

/**
 * Identifies callers in a cluster without TLS, which listens only on loopback. The name in the metadata is trusted as it is: it
 * scopes request ids, but gives no protection. Every caller gets the role `operator`, which may do everything.
 */
export const callerFromMetadata: CallerIdentity = {
  identify(call) {
    const values = call.metadata.get(CALLER_METADATA);
    const id = values[0];
    if (values.length === 1 && typeof id === 'string' && CALLER_SHAPE.test(id))
      return { id, role: 'operator', isClaimed: true };
    const what =
      values.length === 0 ? 'is missing' : 'must be a single name of 1 to 64 visible ASCII characters';
    throw new RailkvError(
      'UNAUTHENTICATED',
      `the metadata ${CALLER_METADATA} ${what}: send the name of your application, and always use the same name, because request ids are scoped to it`,
    );
  },
};

export interface ContextLimits {
  /** The timeout of a call that sets no deadline. Both limits are in milliseconds. */
  readonly deadlineDefault: number;
  readonly deadlineMax: number;
}

/** Subtracted from the caller's deadline, so that a railkv error with a reason arrives before gRPC's own timeout fires. */
const ANSWER_MARGIN_MS = 50;

export class CallContexts {
  /** @param nowMs The wall clock. */
  constructor(
    private readonly clusterId: string,
    private readonly identity: CallerIdentity,
    private readonly limits: ContextLimits,
    private readonly nowMs: () => number,
    private readonly audit: Audit = () => {},
  ) {}

  /** @throws RailkvError UNAUTHENTICATED, TOKEN_EXPIRED, WRONG_CLUSTER, PERMISSION_DENIED or DEADLINE_EXCEEDED */
  of(call: IncomingCall): CallContext {
    const caller = this.identity.identify(call);
    this.#checkCluster(call.metadata);
    this.#authorise(caller, call);
    return { path: call.getPath(), caller, deadlineMs: this.#deadline(call) };
  }

  /**
   * Authenticates an open stream again, because a stream can outlive its token or certificate, or the key or CA that signed it.
   * @throws RailkvError UNAUTHENTICATED or TOKEN_EXPIRED
   */
  checkCurrent(call: IncomingCall): void {
    this.identity.identify(call);
  }

  /** The deadline for a request that has none of its own, such as a batch on a stream. */
  defaultDeadline(): number {
    return this.nowMs() + this.limits.deadlineDefault;
  }

  /** Checks the caller's role. A denied administrative call is recorded in the audit log. */
  #authorise(caller: Caller, call: IncomingCall): void {
    const path = call.getPath();
    try {
      authoriseCall(caller.role, path);
    } catch (error) {
      if (RPCS.get(path)?.audited === 'always')
        this.audit({ ...auditedCall(caller, call.getPeer(), path, {}), result: 'PERMISSION_DENIED' });
      throw error;
    }
  }

  #checkCluster(metadata: Metadata): void {
    const [expected] = metadata.get(CLUSTER_METADATA);
    if (expected === undefined || expected === this.clusterId) return;
    throw new RailkvError(
      'WRONG_CLUSTER',
      `this server belongs to cluster ${this.clusterId}, not ${String(expected)}: check the addresses this client was given`,
      { metadata: { cluster: this.clusterId } },
    );
  }

  #deadline(call: IncomingCall): number {
    const given = Number(call.getDeadline());
    return Number.isFinite(given) ? this.within(given - this.nowMs()) : this.defaultDeadline();
  }

  /**
   * Converts the caller's remaining time in milliseconds to an absolute deadline, capped by `deadlineMax`.
   * @throws RailkvError DEADLINE_EXCEEDED if no time remains.
   */
  within(leftMs: number): number {
    if (leftMs <= 0)
      throw new RailkvError(
        'DEADLINE_EXCEEDED',
        'the deadline had passed when the call arrived: nothing was done',
      );
    const margin = Math.min(ANSWER_MARGIN_MS, leftMs / 10);
    return this.nowMs() + Math.min(leftMs - margin, this.limits.deadlineMax);
  }
}
