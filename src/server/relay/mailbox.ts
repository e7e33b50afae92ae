/**
 * Ordered messages between two threads. Each message names a handler in the other thread. The messages of one turn of the event
 * loop are sent as one batch, because waking a thread costs as much as dozens of messages.
 */

export interface MessageBatch {
  /** The messages, flattened. Each is a handler name, an argument count and the arguments. */
  readonly items: readonly unknown[];
  /**
   * The contents of all Buffer arguments. In `items`, each is represented by the marker BYTES, a start offset and an end
   * offset.
   */
  readonly bytes: ArrayBuffer;
}

/** The methods that a Worker and a MessagePort have in common. */
export interface Port {
  postMessage(batch: MessageBatch): void;
  on(event: 'message', take: (batch: MessageBatch) => void): unknown;
}

/** Handlers by name. An argument is a Buffer, or any value except null that `structuredClone` can copy. */
type Handlers<T> = { readonly [Name in keyof T]: (...args: never[]) => void };

const BYTES = null;

/**
 * A batch that reaches either size is sent without waiting for the end of the event loop turn, so that the other thread can start
 * on it. Small batches also save memory, because a Buffer that the receiver keeps retains its whole batch.
 */
const FULL = { items: 512, bytes: 64 * 1_024 } as const;

export class Mailbox {
  readonly #readers = new Map<unknown, (...args: unknown[]) => void>();
  #items: unknown[] = [];
  #buffers: Buffer[] = [];
  #bytes = 0;

  constructor(private readonly port: Port) {
    port.on('message', (batch) => this.#open(batch));
  }

  /** Registers handlers for the messages that name them. */
  read<T extends Handlers<T>>(readers: T): void {
    for (const [name, reader] of Object.entries(readers))
      this.#readers.set(name, reader as (...args: unknown[]) => void);
  }

  /**
   * Returns a function that sends messages to the handlers `T`. Arguments are copied at the end of the turn, and must not change
   * until then.
   */
  writer<T extends Handlers<T>>(): Write<T> {
    return (name, ...args) => {
      if (this.#items.length === 0) setImmediate(() => this.#post());
      this.#items.push(name, args.length);
      for (const argument of args as unknown[]) {
        if (argument instanceof Buffer) this.#enclose(argument);
        else this.#items.push(argument);
      }
      if (this.#items.length >= FULL.items || this.#bytes >= FULL.bytes) this.#post();
    };
  }

  /** Adds a Buffer argument. Consecutive uses of the same Buffer, such as a cached response, share one copy. */
  #enclose(buffer: Buffer): void {
    if (this.#buffers.at(-1) !== buffer) {
      this.#buffers.push(buffer);
      this.#bytes += buffer.length;
    }
    this.#items.push(BYTES, this.#bytes - buffer.length, this.#bytes);
  }

  /**
   * Bytes are copied and not transferred, because a transfer detaches the ArrayBuffer. Once any ArrayBuffer has been detached, V8 adds
   * a check to every access to all ArrayBuffers.
   */
  #post(): void {
    if (this.#items.length === 0) return;
    const bytes = Buffer.allocUnsafeSlow(this.#bytes);
    let at = 0;
    for (const buffer of this.#buffers) {
      bytes.set(buffer, at);
      at += buffer.length;
    }
    this.port.postMessage({ items: this.#items, bytes: bytes.buffer });
    this.#items = [];
    this.#buffers = [];
    this.#bytes = 0;
  }

  #open({ items, bytes }: MessageBatch): void {
    let at = 0;
    const next = (): unknown => items[at++];
    const enclosed = (from: number, to: number): Buffer => Buffer.from(bytes, from, to - from);
    while (at < items.length) {
      const name = next();
      const args: unknown[] = [];
      for (let left = next() as number; left > 0; left -= 1) {
        const argument = next();
        args.push(argument === BYTES ? enclosed(next() as number, next() as number) : argument);
      }
      const reader = this.#readers.get(name);
      if (reader === undefined) throw new Error(`no handler is registered for message ${String(name)}`);
      reader(...args);
    }
  }
}

export type Write<T extends Handlers<T>> = <Name extends keyof T>(
  name: Name,
  ...args: Parameters<T[Name]>
) => void;
