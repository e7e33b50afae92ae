/** The listener thread's side of the relay, which forwards calls to the node's thread. The other side is relayed-calls.ts. */
import type { CallContext } from '../../edge/grpc/call-context.js';
import type { Cancellable } from '../../edge/grpc/method-handlers.js';
import { fail } from '../../env/invariant.js';
import { Slab } from '../../env/slab.js';
import type { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { errorFromFailure } from '../../proto/status-details.js';
import { type CallToListener, type CallToNode, NO_MESSAGE } from './call-messages.js';
import type { Mailbox, Write } from './mailbox.js';

/** The callbacks for the results of a call. A response shares its memory with other responses, so copy it to keep it for long. */
export interface Answers {
  part?(response: Buffer, answered: number): void;
  done?(response: Buffer): void;
  failed(error: RailkvError): void;
}

/** An open streaming call. Both methods do nothing once the call has ended. */
export interface OpenStream {
  more(request: Buffer): void;
  cancel(): void;
}

export class Relay {
  readonly #open = new Slab<Answers>();
  readonly #write: Write<CallToNode>;

  constructor(mailbox: Mailbox) {
    this.#write = mailbox.writer<CallToNode>();
    mailbox.read<CallToListener>({
      part: (id, response, answered) => this.#of(id).part?.(response, answered),
      done: (id, response) => this.#end(id).done?.(response),
      failed: (id, failure) => this.#end(id).failed(errorFromFailure(pb.Failure.decode(failure))),
    });
  }

  /**
   * @param answers The callbacks. Each call needs its own object, because ids are reused and the object's identity tells calls apart.
   * @returns The id of the call.
   */
  begin({ path, caller, deadlineMs }: CallContext, request: Buffer, answers: Answers): number {
    const id = this.#open.add(answers);
    this.#write(
      'begin',
      id,
      path,
      caller.id,
      caller.role,
      caller.prefixes,
      caller.isClaimed === true,
      deadlineMs,
      request,
    );
    return id;
  }

  /** @param done Called when the node's thread has processed every message sent so far, and most queued reads of the caller `reader`. */
  caughtUp(done: () => void, reader?: string): void {
    this.#write('echo', this.#open.add({ done, failed: done }), reader);
  }

  unary(context: CallContext, request: Buffer, call?: Cancellable): Promise<Buffer> {
    return new Promise((done, failed) => {
      const { cancel } = this.stream(context, request, { done, failed });
      call?.once('cancelled', cancel);
    });
  }

  stream(context: CallContext, request: Buffer, answers: Answers): OpenStream {
    const id = this.begin(context, request, answers);
    const isOpen = (): boolean => this.#open.at(id) === answers;
    return {
      more: (next) => {
        if (isOpen()) this.#write('more', id, next);
      },
      cancel: () => {
        if (isOpen()) this.#write('cancel', id);
      },
    };
  }

  /**
   * Relays a server stream. The node produces each message only after the previous one was consumed.
   * @param signal Ends the stream with its reason, even while the node has no message.
   */
  async *serverStream(context: CallContext, request: Buffer, signal?: AbortSignal): AsyncIterable<Buffer> {
    let waiting: { resolve(response?: Buffer): void; reject(error: RailkvError): void };
    const stream = this.stream(context, request, {
      part: (response) => waiting.resolve(response),
      done: () => waiting.resolve(),
      failed: (error) => waiting.reject(error),
    });
    signal?.addEventListener('abort', () => stream.cancel());
    try {
      for (;;) {
        const response = await new Promise<Buffer | undefined>((resolve, reject) => {
          waiting = { resolve, reject };
        });
        signal?.throwIfAborted();
        if (response === undefined) return;
        yield response;
        signal?.throwIfAborted();
        stream.more(NO_MESSAGE);
      }
    } finally {
      stream.cancel();
    }
  }

  #of(id: number): Answers {
    return this.#open.at(id) ?? fail(`call ${id} received a response after it ended`);
  }

  #end(id: number): Answers {
    const answers = this.#of(id);
    this.#open.remove(id, answers);
    return answers;
  }
}
