/**
 * The send buffer of one gRPC stream: a queue of encoded messages. The producer must bound it by watching `queuedBytes`.
 *
 * Only one write is in progress at a time, and messages that accumulate meanwhile are concatenated and sent as one. This is valid
 * because protobuf decodes concatenated messages as one message with their repeated fields joined. A singular field does not
 * survive that, so a message that has one must be pushed with `startsWrite`.
 */

export class SendBuffer {
  readonly #waiting: Buffer[] = [];
  /** The waiting messages that must not be appended to an earlier one. */
  readonly #starts = new WeakSet<Buffer>();
  #head = 0;
  #bytes = 0;
  #writing = false;
  #isGathering = false;
  #closed = false;
  #progressMs: number;

  /**
   * @param write Writes one message, and calls `done` when the stream has accepted it.
   * @param mergeBytes Queued messages are merged up to this size.
   * @param nowMs A monotonic clock.
   * @param gather Delays a write to an idle stream, so that the messages that follow immediately share it.
   */
  constructor(
    private readonly write: (message: Buffer, done: () => void) => void,
    private readonly mergeBytes: number,
    private readonly nowMs: () => number,
    private readonly onDrained: () => void = () => {},
    private readonly gather: (write: () => void) => void = (write) => write(),
  ) {
    this.#progressMs = nowMs();
  }

  /** The bytes that were pushed and that the stream has not accepted yet. */
  get queuedBytes(): number {
    return this.#bytes;
  }

  /** How long the current write has been waiting for the stream, or 0 if no write is in progress. */
  get stalledMs(): number {
    return this.#writing ? this.nowMs() - this.#progressMs : 0;
  }

  /** @param startsWrite Keeps the message apart from earlier ones. Later ones may still be appended to it. */
  push(message: Buffer, startsWrite = false): void {
    if (this.#closed) return;
    if (startsWrite) this.#starts.add(message);
    this.#waiting.push(message);
    this.#bytes += message.length;
    if (this.#writing || this.#isGathering) return;
    this.#isGathering = true;
    this.gather(() => {
      this.#isGathering = false;
      if (!this.#closed) this.#pump();
    });
  }

  /** Discards the queued messages and ignores later ones. */
  close(): void {
    this.#closed = true;
    this.#waiting.length = 0;
    this.#head = 0;
    this.#bytes = 0;
  }

  #pump(): void {
    const message = this.#next();
    if (message === undefined) {
      this.onDrained();
      return;
    }
    this.#writing = true;
    this.#progressMs = this.nowMs();
    this.write(message, () => {
      this.#writing = false;
      if (this.#closed) return;
      this.#bytes -= message.length;
      this.#pump();
    });
  }

  #next(): Buffer | undefined {
    const first = this.#waiting[this.#head];
    if (first === undefined) return undefined;
    let end = this.#head + 1;
    let total = first.length;
    for (; end < this.#waiting.length; end += 1) {
      const next = this.#waiting[end];
      if (next === undefined || total + next.length > this.mergeBytes || this.#starts.has(next)) break;
      total += next.length;
    }
    const message =
      end === this.#head + 1 ? first : Buffer.concat(this.#waiting.slice(this.#head, end), total);
    this.#advance(end);
    return message;
  }

  /** Moves the head index and compacts the array only occasionally, because each `shift` would take linear time. */
  #advance(to: number): void {
    this.#head = to;
    if (this.#head < 1_024 && this.#head < this.#waiting.length) return;
    this.#waiting.splice(0, this.#head);
    this.#head = 0;
  }
}
