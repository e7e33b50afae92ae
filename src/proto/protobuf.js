/**
 * The protobufjs runtime of the generated codec. Its reader and writer are faster subclasses, and decode a 64-bit integer to a number
 * instead of a Long (all of railkv's values are below 2^53). protobufjs itself stays unchanged, because an application that imports
 * the SDK may use the same instance.
 */
import protobuf from 'protobufjs/minimal.js';
import { RailkvError } from './errors.js';
import { StringCache } from './string-cache.js';

/** A varint of up to 7 bytes holds 49 bits, so it can be summed in a double without rounding. */
const EXACT_BYTES_MAX = 7;
const TWO_POW_28 = 2 ** 28;
const KEPT_BYTES_MAX = 1024 * 1024;

/** Longer strings are faster to write with native code. */
const SHORT_TEXT = 40;

/** The fast path for short ASCII strings, whose bytes are their character codes. Returns false if the string does not qualify. */
function writeAscii(writer, text) {
  const { length } = text;
  if (length > SHORT_TEXT) return false;
  writer._reserve(length + 1);
  const { buf, pos } = writer;
  for (let at = 0; at < length; at += 1) {
    const code = charCodeAt.call(text, at);
    if (code > 127) return false;
    buf[pos + 1 + at] = code;
  }
  buf[pos] = length;
  writer.pos = pos + 1 + length;
  return true;
}
// V8 has so many internal string representations that it would not optimise away a method lookup on each string.
const { charCodeAt } = String.prototype;

class Writer extends protobuf.BufferWriter {
  /**
   * All encoders share one writer, so that none has to grow a new buffer. This is safe because each calls `finish`, which copies
   * the bytes, before the next one starts.
   */
  static create() {
    if (writer.buf.length > KEPT_BYTES_MAX) writer = new Writer();
    writer.pos = 0;
    writer.states = null; // Discards the state left by an encoder that threw.
    return writer;
  }

  /** A lone surrogate has no UTF-8 encoding. protobufjs would write U+FFFD for it, so two different strings would become equal. */
  string(text) {
    if (typeof text === 'string' && writeAscii(this, text)) return this;
    if (text.isWellFormed()) return super.string(text);
    const shown = JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}...` : text);
    throw new RailkvError('INVALID_REQUEST', `${shown} is not valid Unicode: it contains a lone surrogate`);
  }

  /** protobufjs allocates an object for each 64-bit number, which most of railkv's values do not need. */
  uint64(value) {
    if (value >>> 0 === value) return this.uint32(value);
    if (!Number.isSafeInteger(value) || value < 0) return super.uint64(value);
    const high = Math.floor(value / TWO_POW_28); // The % operator on such a large number would call into the runtime.
    const low = value - high * TWO_POW_28;
    this._reserve(4);
    const { buf, pos } = this;
    for (let i = 0; i < 4; i += 1) buf[pos + i] = (low >>> (7 * i)) | 128;
    this.pos = pos + 4;
    return this.uint32(high);
  }

  uint64s(values) {
    this.fork();
    for (let at = 0; at < values.length; at += 1) this.uint64(values[at]);
    return this.ldelim();
  }
}
let writer = new Writer();

const texts = new StringCache();
const numberOf = (value) => (typeof value === 'number' ? value : value.toNumber());

/** The codec passes a reader only to the decoders of nested messages, so every reader comes from `create`. */
class Reader extends protobuf.Reader {
  static create(bytes) {
    if (ArrayBuffer.isView(bytes)) return new Reader(bytes);
    if (Array.isArray(bytes)) return new Reader(Uint8Array.from(bytes));
    throw new Error('illegal buffer');
  }

  stringVerify() {
    const length = this.size();
    const start = this.pos;
    this.skip(length);
    return texts.read(this.buf, start, this.pos);
  }

  /** protobufjs first sets the length of the array, which calls into the runtime and costs more than a few numbers. */
  fixed32s(array = []) {
    const end = this.size() + this.pos;
    if (end > this.len || (end - this.pos) % 4 !== 0) throw new RangeError('index out of range');
    while (this.pos < end) array.push(this.fixed32());
    return array;
  }

  uint64() {
    const { buf, len, pos } = this;
    let value = 0;
    let scale = 1;
    for (let at = pos; at < len && at < pos + EXACT_BYTES_MAX; at += 1) {
      const byte = buf[at];
      value += (byte & 127) * scale;
      scale *= 128;
      if (byte > 127) continue;
      this.pos = at + 1;
      return value;
    }
    return numberOf(super.uint64());
  }
}
for (const type of ['int64', 'sint64', 'fixed64', 'sfixed64'])
  Reader.prototype[type] = function () {
    return numberOf(protobuf.Reader.prototype[type].call(this));
  };

/** Returns a message or a list of messages with the defaults resolved. One that is resolved already keeps its identity. */
function resolved(Type, value) {
  if (!Array.isArray(value)) return value instanceof Type ? value : new Type(value);
  return value.every((each) => each instanceof Type) ? value : value.map((each) => resolved(Type, each));
}

/**
 * The body of every message's constructor. It copies the fields that are set, and resolves the defaults of nested messages.
 * @param nested The class of each field that holds a message or a list of messages.
 */
function copyFields(message, properties, nested) {
  for (const name of Object.keys(properties)) {
    const value = properties[name];
    if (value === undefined || value === null || name === '__proto__') continue;
    message[name] = Object.hasOwn(nested, name) ? resolved(nested[name], value) : value;
  }
}

export default { Reader, Writer, copyFields, util: { ...protobuf.util, Long: undefined }, roots: {} };
