/**
 * The node thread's side of the relay. It dispatches each admitted call to its method, and ends each call exactly once. The other
 * side is relay.ts.
 */
import type { WorkScheduler } from '../../edge/admission/work-scheduler.js';
import { failureOf } from '../../edge/failure.js';
import type { Logger } from '../../env/env.js';
import { fail } from '../../env/invariant.js';
import { pb } from '../../proto/index.js';
import type { Caller } from '../../proto/principal.js';
import { type CallToListener, type CallToNode, NO_MESSAGE } from './call-messages.js';
import type { Mailbox, Write } from './mailbox.js';
import type { OpenStream } from './relay.js';

/** A call as its method sees it. */
export type ServedCall = Pick<RelayedCall, 'caller' | 'deadlineMs' | 'listen' | 'part' | 'done' | 'fail'>;

/** Serves one call. If it throws, the call fails with that error. */
export type RelayedMethod = (call: ServedCall, request: Buffer) => void;

interface Calls {
  readonly write: Write<CallToListener>;
  readonly streams: Map<number, OpenStream>;
  readonly log: Logger;
}

/** @param methods The methods, by gRPC path. */
export function serveRelayedCalls(
  mailbox: Mailbox,
  methods: ReadonlyMap<string, RelayedMethod>,
  log: Logger,
  scheduler?: WorkScheduler,
): void {
  const calls: Calls = { write: mailbox.writer<CallToListener>(), streams: new Map(), log };
  mailbox.read<CallToNode>({
    begin(id, path, caller, role, prefixes, isClaimed, deadlineMs, request) {
      const call = new RelayedCall(
        calls,
        id,
        path,
        { id: caller, role, prefixes, ...(isClaimed && { isClaimed }) },
        deadlineMs,
      );
      try {
        (methods.get(path) ?? fail(`no method is registered for ${path}`))(call, request);
      } catch (error) {
        call.fail(error);
      }
    },
    // The call may already have ended, because these messages can cross the `done` or `failed` message in transit.
    more: (id, request) => calls.streams.get(id)?.more(request),
    cancel: (id) => calls.streams.get(id)?.cancel(),
    echo(id, reader) {
      const done = (): void => calls.write('done', id, NO_MESSAGE);
      setImmediate(() => (scheduler && reader !== undefined ? scheduler.whenCaughtUp(reader, done) : done()));
    },
  });
}

/** One call in progress. Responses after its end are dropped, because its id may already belong to another caller's call. */
class RelayedCall {
  #isOpen = true;

  constructor(
    private readonly calls: Calls,
    private readonly id: number,
    private readonly path: string,
    readonly caller: Caller,
    readonly deadlineMs: number,
  ) {}

  /** Registers handlers for the caller's further messages and for cancellation. */
  listen(stream: OpenStream): void {
    if (this.#isOpen) this.calls.streams.set(this.id, stream);
  }

  part(response: Buffer, answered = 0): void {
    if (this.#isOpen) this.calls.write('part', this.id, response, answered);
  }

  done(response: Buffer = NO_MESSAGE): void {
    this.#end('done', response);
  }

  fail(error: unknown): void {
    const failure = failureOf(error, this.calls.log, { path: this.path });
    this.#end('failed', Buffer.from(pb.Failure.encode(failure).finish()));
  }

  #end(how: 'done' | 'failed', message: Buffer): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.calls.streams.delete(this.id);
    this.calls.write(how, this.id, message);
  }
}
