/** Calls that the listener has let in, as the node's thread takes them: each goes to its method, and ends once. The other end is relay.ts. */
import { failureOf } from '../../edge/failure.js';
import type { Logger } from '../../env/env.js';
import { fail } from '../../env/invariant.js';
import { pb } from '../../proto/index.js';
import type { Caller } from '../../proto/principal.js';
import { type CallToListener, type CallToNode, NO_MESSAGE } from './call-letters.js';
import type { Mailbox, Write } from './mailbox.js';
import type { OpenStream } from './relay.js';

/** @throws what the call fails with */
export type RelayedMethod = (call: RelayedCall, request: Buffer) => void;

interface Calls {
  readonly write: Write<CallToListener>;
  readonly streams: Map<number, OpenStream>;
  readonly log: Logger;
}

/** @param methods by their paths */
export function serveRelayedCalls(
  mailbox: Mailbox,
  methods: ReadonlyMap<string, RelayedMethod>,
  log: Logger,
): void {
  const calls: Calls = { write: mailbox.writer<CallToListener>(), streams: new Map(), log };
  mailbox.read<CallToNode>({
    begin(id, path, caller, role, deadlineMs, request) {
      const call = new RelayedCall(calls, id, path, { id: caller, role }, deadlineMs);
      try {
        (methods.get(path) ?? fail(`nobody serves ${path}`))(call, request);
      } catch (error) {
        call.fail(error);
      }
    },
    // Either may have crossed the letter that ends the call.
    more: (id, request) => calls.streams.get(id)?.more(request),
    cancel: (id) => calls.streams.get(id)?.cancel(),
    echo: (id) => setImmediate(() => calls.write('done', id, NO_MESSAGE)),
  });
}

/** What is said after its end is dropped: its id may be another caller's by then. */
export class RelayedCall {
  #isOpen = true;

  constructor(
    private readonly calls: Calls,
    private readonly id: number,
    private readonly path: string,
    readonly caller: Caller,
    readonly deadlineMs: number,
  ) {}

  /** To what its caller does from now on. */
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
