/**
 * The messages between the listener's thread and the node's thread about an admitted call. Requests and responses stay encoded.
 * Each call ends with exactly one `done` or `failed`, and its id is reused only after that.
 */
import type { CallerRole } from '../../proto/principal.js';

export interface CallToNode {
  begin(
    id: number,
    path: string,
    caller: string,
    role: CallerRole,
    prefixes: readonly string[] | undefined,
    isClaimed: boolean,
    deadlineMs: number,
    request: Buffer,
  ): void;
  /** Carries the next request of a stream. For a server stream, it means that the caller can receive one more message. */
  more(id: number, request: Buffer): void;
  /** Reports that the caller has closed the stream or cancelled the call. */
  cancel(id: number): void;
  /**
   * A barrier. The node responds with `done` once it has begun or queued all earlier calls.
   * @param reader If set, the node also waits while this caller has a backlog of queued reads.
   */
  echo(id: number, reader: string | undefined): void;
}

export interface CallToListener {
  /** @param answered The number of commands whose outcomes this part contains. */
  part(id: number, response: Buffer, answered: number): void;
  /** @param response The response of a unary call. It is empty for a stream. */
  done(id: number, response: Buffer): void;
  /** @param failure An encoded Failure. */
  failed(id: number, failure: Buffer): void;
}

export const NO_MESSAGE = Buffer.alloc(0);
