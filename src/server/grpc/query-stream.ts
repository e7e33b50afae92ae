/** QueryStream: what unary queries ask, without a call for each. Whoever may ask, how much is let in and what is counted is as it is
 *  for the unary method. */
import { failureOf } from '../../edge/failure.js';
import { decodeRequest, type HandlerParts } from '../../edge/grpc/method-handlers.js';
import { authoriseCall } from '../../edge/identity/permissions.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { QUERIES, queryName, TICKETS } from '../../proto/services.js';
import { NO_MESSAGE } from '../relay/call-letters.js';
import type { Relay } from '../relay/relay.js';
import { type BatchStream, REPLY_BYTES, type TakeBatch } from './batch-streams.js';

/** Of unary queries, by the names that a stream has for them. */
const PATHS: ReadonlyMap<string, string> = new Map([...QUERIES].map((path) => [queryName({ path }), path]));

/** Beyond so many the node sets the pace: a burst of what it answers at once waits in the connection, and is not refused. */
const READ_AHEAD = 256;

export const takeQueries =
  (parts: HandlerParts, relay: Relay) =>
  (stream: BatchStream): TakeBatch => {
    const asked = new QueriesOfStream(stream, parts, relay);
    return (bytes) => asked.take(bytes);
  };

class QueriesOfStream {
  /** Answered in this turn: they go together. */
  #replies: pb.QueryReply.$Properties[] = [];

  constructor(
    private readonly stream: BatchStream,
    private readonly parts: HandlerParts,
    private readonly relay: Relay,
  ) {}

  take(bytes: Buffer): void {
    const batch = decodeRequest(TICKETS.queryStream.requestDeserialize, bytes);
    this.stream.expect(batch.queries.length);
    for (const query of batch.queries) this.#ask(query);
    if (this.stream.unanswered >= READ_AHEAD) this.relay.caughtUp(this.stream.hold());
  }

  #ask({ sequence, method, request, timeoutMs }: pb.Query.$Properties): void {
    const { admission, clock, contexts, ended, log } = this.parts;
    const { caller } = this.stream;
    const startedMs = clock.monotonicMs();
    const known = PATHS.get(method ?? '');
    const path = known ?? TICKETS.queryStream.path;
    let admitted = false;
    const reply = (reply: pb.QueryReply.$Properties): void => {
      if (admitted) admission.release(caller.id);
      ended(path, reply.failure?.reason ?? 'OK', clock.monotonicMs() - startedMs);
      this.#reply({ sequence: sequence ?? 0, ...reply });
    };
    const fail = (error: unknown): void => reply({ failure: failureOf(error, log, { path }) });
    try {
      if (known === undefined)
        throw new RailkvError('NOT_IMPLEMENTED', `a stream of queries takes no ${method}: call it alone`);
      authoriseCall(caller.role, path);
      const deadlineMs = timeoutMs ? contexts.within(timeoutMs) : contexts.defaultDeadline();
      admission.admit('query', caller.id);
      admitted = true;
      this.relay.begin({ path, caller, deadlineMs }, request?.length ? (request as Buffer) : NO_MESSAGE, {
        done: (response) => reply({ response }),
        failed: fail,
      });
    } catch (error) {
      fail(error);
    }
  }

  #reply(reply: pb.QueryReply.$Properties): void {
    this.#replies.push(reply);
    if (this.#replies.length === 1) this.parts.clock.soon(() => this.#flush());
  }

  #flush(): void {
    const replies = this.#replies;
    this.#replies = [];
    const messages: Buffer[] = [];
    let from = 0;
    let bytes = 0;
    for (const [at, { response }] of replies.entries()) {
      bytes += response?.length ?? 0;
      if (bytes < REPLY_BYTES && at < replies.length - 1) continue;
      messages.push(TICKETS.queryStream.responseSerialize({ replies: replies.slice(from, at + 1) }));
      from = at + 1;
      bytes = 0;
    }
    this.stream.reply(replies.length, messages);
  }
}
