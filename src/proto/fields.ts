/** Walks over the fields of an encoded message without decoding it: for whoever needs to know little of many. */

const VARINT = 0;
const FIXED64 = 1;
const LENGTH_DELIMITED = 2;
const FIXED32 = 5;
/** At least. */
const BYTES_OF_TYPE: Readonly<Record<number, number>> = { [VARINT]: 1, [FIXED64]: 8, [FIXED32]: 4 };
const VARINT_BYTES_MAX = 10;

export class Fields {
  /** Of the field that `next` came to. */
  number = 0;
  /** Its value stands at [from, to). */
  from = 0;
  to = 0;
  /** The same, where it is a whole number; exact up to 2^53. */
  value = 0;
  /** Whether it ended because the bytes are cut, or no message. */
  isBroken = false;
  /** Where the next one begins. */
  #at = 0;
  #end = 0;

  constructor(
    private readonly bytes: Uint8Array,
    from = 0,
    end = bytes.length,
  ) {
    this.over(from, end);
  }

  /** Begins anew, with another message in the same bytes. */
  over(from: number, end: number): this {
    this.#at = from;
    this.#end = end;
    this.isBroken = false;
    return this;
  }

  /** @returns false at the end, and where the bytes are no message */
  next(): boolean {
    if (this.#at >= this.#end) return false;
    const tag = this.#varint();
    const type = tag & 7;
    this.number = (tag - type) / 8;
    const length = type === LENGTH_DELIMITED ? this.#varint() : BYTES_OF_TYPE[type];
    this.from = this.#at;
    if (length === undefined || length > this.#end - this.#at) this.#break();
    else if (type === VARINT) this.value = this.#varint();
    else this.#at += length;
    this.to = this.#at;
    return !this.isBroken;
  }

  #break(): void {
    this.isBroken = true;
    this.#at = this.#end;
  }

  /** Tags and most lengths are one byte. */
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
    this.#break();
    return 0;
  }
}
