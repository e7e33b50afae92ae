/** Letters between two threads: each names a function of the other side, and they arrive in order. Those of one turn of the event loop
 *  travel together, since to wake a thread costs as much as dozens of them. */

export interface Parcel {
  /** One after the other: a name, how many arguments, and those. */
  readonly letters: readonly unknown[];
  /** Of the arguments that are bytes, each of which stands in `letters` as BYTES, where it begins and where it ends. */
  readonly bytes: ArrayBuffer;
}

/** What a Worker and a MessagePort have in common. */
export interface Port {
  postMessage(parcel: Parcel): void;
  on(event: 'message', take: (parcel: Parcel) => void): unknown;
}

/** Functions by name. Their arguments are a Buffer, or what `structuredClone` copies but for null. */
type Letters<T> = { readonly [Name in keyof T]: (...args: never[]) => void };

const BYTES = null;

/** A parcel that has so much goes at once: the other side can begin, and who keeps one message of it keeps little else. */
const FULL = { items: 512, bytes: 64 * 1_024 } as const;

export class Mailbox {
  readonly #readers = new Map<unknown, (...args: unknown[]) => void>();
  #letters: unknown[] = [];
  #buffers: Buffer[] = [];
  #bytes = 0;

  constructor(private readonly port: Port) {
    port.on('message', (parcel) => this.#open(parcel));
  }

  /** From now on these are called for the letters that name them. */
  read<T extends Letters<T>>(readers: T): void {
    for (const [name, reader] of Object.entries(readers))
      this.#readers.set(name, reader as (...args: unknown[]) => void);
  }

  /** @returns how to write to those who read `T`. Arguments are copied at the end of the turn, and must not change until then. */
  writer<T extends Letters<T>>(): Write<T> {
    return (name, ...args) => {
      if (this.#letters.length === 0) setImmediate(() => this.#post());
      this.#letters.push(name, args.length);
      for (const argument of args as unknown[]) {
        if (argument instanceof Buffer) this.#enclose(argument);
        else this.#letters.push(argument);
      }
      if (this.#letters.length >= FULL.items || this.#bytes >= FULL.bytes) this.#post();
    };
  }

  /** What many in a row are told travels once. */
  #enclose(buffer: Buffer): void {
    if (this.#buffers.at(-1) !== buffer) {
      this.#buffers.push(buffer);
      this.#bytes += buffer.length;
    }
    this.#letters.push(BYTES, this.#bytes - buffer.length, this.#bytes);
  }

  /** Bytes are copied, not transferred: once it has given one ArrayBuffer away, V8 checks every access to any other. */
  #post(): void {
    if (this.#letters.length === 0) return;
    const bytes = Buffer.allocUnsafeSlow(this.#bytes);
    let at = 0;
    for (const buffer of this.#buffers) {
      bytes.set(buffer, at);
      at += buffer.length;
    }
    this.port.postMessage({ letters: this.#letters, bytes: bytes.buffer });
    this.#letters = [];
    this.#buffers = [];
    this.#bytes = 0;
  }

  #open({ letters, bytes }: Parcel): void {
    let at = 0;
    const next = (): unknown => letters[at++];
    const enclosed = (from: number, to: number): Buffer => Buffer.from(bytes, from, to - from);
    while (at < letters.length) {
      const name = next();
      const args: unknown[] = [];
      for (let left = next() as number; left > 0; left -= 1) {
        const argument = next();
        args.push(argument === BYTES ? enclosed(next() as number, next() as number) : argument);
      }
      const reader = this.#readers.get(name);
      if (reader === undefined) throw new Error(`nobody reads letters to ${String(name)}`);
      reader(...args);
    }
  }
}

export type Write<T extends Letters<T>> = <Name extends keyof T>(
  name: Name,
  ...args: Parameters<T[Name]>
) => void;
