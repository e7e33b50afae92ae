/** What the listener and the node write each other about a call that was let in. Messages stay encoded. Each call ends with one `done` or
 *  `failed`, and only then is its id given to another. */
import type { CallerRole } from '../../proto/principal.js';

export interface CallToNode {
  begin(
    id: number,
    path: string,
    caller: string,
    role: CallerRole,
    deadlineMs: number,
    request: Buffer,
  ): void;
  /** What the caller of a stream says; where it only listens, that it has room for one more message. */
  more(id: number, request: Buffer): void;
  /** Nobody listens to the stream any more. */
  cancel(id: number): void;
  /** No call: it is `done` once those before it were begun, and answered where that takes no waiting. */
  echo(id: number): void;
}

export interface CallToListener {
  /** @param answered how many commands */
  part(id: number, response: Buffer, answered: number): void;
  /** @param response of a unary call */
  done(id: number, response: Buffer): void;
  /** @param failure an encoded Failure */
  failed(id: number, failure: Buffer): void;
}

export const NO_MESSAGE = Buffer.alloc(0);
