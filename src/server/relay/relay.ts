/** The node as the listener's thread calls it. The other end is relayed-calls.ts. */
import type { CallContext } from '../../edge/grpc/call-context.js';
import { fail } from '../../env/invariant.js';
import { Places } from '../../env/places.js';
import type { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { errorFromFailure } from '../../proto/status-details.js';
import { type CallToListener, type CallToNode, NO_MESSAGE } from './call-letters.js';
import type { Mailbox, Write } from './mailbox.js';

/** Who waits for what comes of a call. A response shares its memory with others: what is kept for long is to be copied. */
export interface Answers {
  part?(response: Buffer, answered: number): void;
  done?(response: Buffer): void;
  failed(error: RailkvError): void;
}

/** Both do nothing once the call has ended. */
export interface OpenStream {
  more(request: Buffer): void;
  cancel(): void;
}

export class Relay {
  readonly #open = new Places<Answers>();
  readonly #write: Write<CallToNode>;

  constructor(mailbox: Mailbox) {
    this.#write = mailbox.writer<CallToNode>();
    mailbox.read<CallToListener>({
      part: (id, response, answered) => this.#of(id).part?.(response, answered),
      done: (id, response) => this.#end(id).done?.(response),
      failed: (id, failure) => this.#end(id).failed(errorFromFailure(pb.Failure.decode(failure))),
    });
  }

  /** @param answers of this call alone  @returns its id */
  begin({ path, caller, deadlineMs }: CallContext, request: Buffer, answers: Answers): number {
    const id = this.#open.add(answers);
    this.#write('begin', id, path, caller.id, caller.role, deadlineMs, request);
    return id;
  }

  /** @param done called when the node has looked at everything that it was sent so far */
  caughtUp(done: () => void): void {
    this.#write('echo', this.#open.add({ done, failed: done }));
  }

  unary(context: CallContext, request: Buffer): Promise<Buffer> {
    return new Promise((done, failed) => this.begin(context, request, { done, failed }));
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

  /** The node makes each message when the one before it was taken. */
  async *serverStream(context: CallContext, request: Buffer): AsyncIterable<Buffer> {
    let waiting: { resolve(response?: Buffer): void; reject(error: RailkvError): void };
    const stream = this.stream(context, request, {
      part: (response) => waiting.resolve(response),
      done: () => waiting.resolve(),
      failed: (error) => waiting.reject(error),
    });
    try {
      for (;;) {
        const response = await new Promise<Buffer | undefined>((resolve, reject) => {
          waiting = { resolve, reject };
        });
        if (response === undefined) return;
        yield response;
        stream.more(NO_MESSAGE);
      }
    } finally {
      stream.cancel();
    }
  }

  #of(id: number): Answers {
    return this.#open.at(id) ?? fail(`call ${id} is answered after its end`);
  }

  #end(id: number): Answers {
    const answers = this.#of(id);
    this.#open.leave(id, answers);
    return answers;
  }
}
