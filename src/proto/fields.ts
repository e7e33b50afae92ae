/**
 * Iterates over the fields of an encoded protobuf message without decoding it, for code that needs only a few fields of many
 * messages.
 */

const VARINT = 0;
const FIXED64 = 1;
const LENGTH_DELIMITED = 2;
const FIXED32 = 5;
/** The minimum size in bytes of a value of each wire type. */
const BYTES_OF_TYPE: Readonly<Record<number, number>> = { [VARINT]: 1, [FIXED64]: 8, [FIXED32]: 4 };
const VARINT_BYTES_MAX = 10;

export class Fields {
  /** The number of the current field. */
  number = 0;
  /** The current field's value occupies the bytes [from, to). */
  from = 0;
  to = 0;
  /** The current field's value if it is a varint. It is exact up to 2^53. */
  value = 0;
  /** True if the iteration stopped because the bytes are truncated or malformed. */
  isMalformed = false;
  /** The offset of the next field. */
  #at = 0;
  #end = 0;

  constructor(
    private readonly bytes: Uint8Array,
    from = 0,
    end = bytes.length,
  ) {
    this.over(from, end);
  }

  /** Restarts the iteration on another message in the same buffer. */
  over(from: number, end: number): this {
    this.#at = from;
    this.#end = end;
    this.isMalformed = false;
    return this;
  }

  /** Advances to the next field. Returns false at the end of the message, or if it is malformed. */
  next(): boolean {
    if (this.#at >= this.#end) return false;
    const tag = this.#varint();
    const type = tag & 7;
    this.number = (tag - type) / 8;
    const length = type === LENGTH_DELIMITED ? this.#varint() : BYTES_OF_TYPE[type];
    this.from = this.#at;
    if (length === undefined || length > this.#end - this.#at) this.#markMalformed();
    else if (type === VARINT) this.value = this.#varint();
    else this.#at += length;
    this.to = this.#at;
    return !this.isMalformed;
  }

  #markMalformed(): void {
    this.isMalformed = true;
    this.#at = this.#end;
  }

  /** Reads a varint, with a fast path for one byte, which covers most tags and lengths. */
  #varint(): number {
    const byte = this.#at < this.#end ? this.bytes[this.#at] : undefined;
    if (byte === undefined || byte > 0x7f) return this.#longVarint();
    this.#at += 1;
    return byte;
  }

  #longVarint(): number {
    const { bytes } = this;
    let value = 0;
    let scale = 1;
    const last = Math.min(this.#end, this.#at + VARINT_BYTES_MAX);
    for (let at = this.#at; at < last; at += 1) {
      const byte = bytes[at] ?? 0;
      value += (byte & 0x7f) * scale;
      scale *= 128;
      if (byte > 0x7f) continue;
      this.#at = at + 1;
      return value;
    }
    this.#markMalformed();
    return 0;
  }
}
