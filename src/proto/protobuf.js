/**
 * Loads a private, patched instance of protobufjs. It runs without Long, so that a uint64 decodes to a number (all of railkv's
 * values are below 2^53). That setting is global to an instance, and an application that imports the SDK may use protobufjs with
 * Long itself. This file therefore loads a second instance and leaves the shared one unchanged.
 */
import { createRequire } from 'node:module';
import { RailkvError } from './errors.js';
import { StringCache } from './string-cache.js';

/** A varint of up to 7 bytes holds 49 bits, so it can be summed in a double without rounding. */
const EXACT_BYTES_MAX = 7;

const require = createRequire(import.meta.url);
const isProtobufModule = (id) => /[\\/]node_modules[\\/](protobufjs|@protobufjs)[\\/]/.test(id);

const shared = new Map();
for (const id of Object.keys(require.cache).filter(isProtobufModule)) {
  shared.set(id, require.cache[id]);
  delete require.cache[id];
}
const protobuf = require('protobufjs/minimal.js');
for (const id of Object.keys(require.cache).filter(isProtobufModule)) delete require.cache[id];
for (const [id, module] of shared) require.cache[id] = module;

protobuf.util.Long = undefined;
protobuf.configure();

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

// A lone surrogate has no UTF-8 encoding. protobufjs would write U+FFFD for it, so two different strings would become equal.
for (const { prototype } of [protobuf.Writer, protobuf.BufferWriter]) {
  const write = prototype.string;
  prototype.string = function (text) {
    if (typeof text === 'string' && writeAscii(this, text)) return this;
    if (text.isWellFormed()) return write.call(this, text);
    const shown = JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}...` : text);
    throw new RailkvError('INVALID_REQUEST', `${shown} is not valid Unicode: it contains a lone surrogate`);
  };
}

const texts = new StringCache();
for (const { prototype } of [protobuf.Reader, protobuf.BufferReader])
  prototype.stringVerify = function () {
    const length = this.size();
    const start = this.pos;
    this.skip(length);
    return texts.read(this.buf, start, this.pos);
  };

// protobufjs allocates an object for each 64-bit number, which most of railkv's values do not need.
const readLong = protobuf.Reader.prototype.uint64;
protobuf.Reader.prototype.uint64 = function () {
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
  return readLong.call(this);
};
const writeLong = protobuf.Writer.prototype.uint64;
const TWO_POW_28 = 2 ** 28;
protobuf.Writer.prototype.uint64 = function (value) {
  if (value >>> 0 === value) return this.uint32(value);
  if (!Number.isSafeInteger(value) || value < 0) return writeLong.call(this, value);
  const high = Math.floor(value / TWO_POW_28); // The % operator on such a large number would call into the runtime.
  const low = value - high * TWO_POW_28;
  this._reserve(4);
  const { buf, pos } = this;
  for (let i = 0; i < 4; i += 1) buf[pos + i] = (low >>> (7 * i)) | 128;
  this.pos = pos + 4;
  return this.uint32(high);
};

// All encoders share one writer, so that none has to grow a new buffer. This is safe because each calls `finish`, which copies
// the bytes, before the next one starts.
const KEPT_BYTES_MAX = 1024 * 1024;
const newWriter = protobuf.Writer.create;
let writer = newWriter();
protobuf.Writer.create = () => {
  if (writer.buf.length > KEPT_BYTES_MAX) writer = newWriter();
  writer.pos = 0;
  writer.states = null; // Discards the state left by an encoder that threw.
  return writer;
};

export default protobuf;
