/** A protobufjs of our own: without Long, so that a uint64 decodes to a number (all of ours stay below 2^53).
 *  That setting is global to a protobufjs instance, and an application that imports our client may use protobufjs with
 *  Long itself; so this loads a second instance and leaves the shared one as it was. */
import { createRequire } from 'node:module';
import { RailkvError } from './errors.js';
import { KnownTexts } from './known-texts.js';

/** Seven bits each: numbers below 2^49, which no sum of theirs rounds. */
const EXACT_BYTES_MAX = 7;

const require = createRequire(import.meta.url);
const ours = (id) => /[\\/]node_modules[\\/](protobufjs|@protobufjs)[\\/]/.test(id);

const shared = new Map();
for (const id of Object.keys(require.cache).filter(ours)) {
  shared.set(id, require.cache[id]);
  delete require.cache[id];
}
const protobuf = require('protobufjs/minimal.js');
for (const id of Object.keys(require.cache).filter(ours)) delete require.cache[id];
for (const [id, module] of shared) require.cache[id] = module;

protobuf.util.Long = undefined;
protobuf.configure();

/** Longer texts are cheaper to write by native code. */
const SHORT_TEXT = 40;

/** Most texts are short and ASCII: their bytes are their characters. @returns whether this one is, and was written */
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
// Texts come in so many inner forms that a look-up on each would not be compiled away.
const { charCodeAt } = String.prototype;

// Half a character (a lone surrogate) has no UTF-8. protobufjs writes U+FFFD for it, and two texts would be one.
for (const { prototype } of [protobuf.Writer, protobuf.BufferWriter]) {
  const write = prototype.string;
  prototype.string = function (text) {
    if (typeof text === 'string' && writeAscii(this, text)) return this;
    if (text.isWellFormed()) return write.call(this, text);
    const shown = JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}...` : text);
    throw new RailkvError('INVALID_REQUEST', `${shown} is no text: it holds half a character`);
  };
}

const texts = new KnownTexts();
for (const { prototype } of [protobuf.Reader, protobuf.BufferReader])
  prototype.stringVerify = function () {
    const length = this.size();
    const start = this.pos;
    this.skip(length);
    return texts.read(this.buf, start, this.pos);
  };

// protobufjs makes an object for each 64-bit number, which most of ours do not need.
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
const FOUR_SEVENS = 2 ** 28;
protobuf.Writer.prototype.uint64 = function (value) {
  if (value >>> 0 === value) return this.uint32(value);
  if (!Number.isSafeInteger(value) || value < 0) return writeLong.call(this, value);
  const high = Math.floor(value / FOUR_SEVENS); // a remainder of so large a number is a call into the runtime
  const low = value - high * FOUR_SEVENS;
  this._reserve(4);
  const { buf, pos } = this;
  for (let i = 0; i < 4; i += 1) buf[pos + i] = (low >>> (7 * i)) | 128;
  this.pos = pos + 4;
  return this.uint32(high);
};

// Whoever encodes takes a writer and calls `finish`, which copies, before anybody else does: one for all of them spares each a
// buffer that grows from small.
const KEPT_BYTES_MAX = 1024 * 1024;
const newWriter = protobuf.Writer.create;
let writer = newWriter();
protobuf.Writer.create = () => {
  if (writer.buf.length > KEPT_BYTES_MAX) writer = newWriter();
  writer.pos = 0;
  writer.states = null; // what an encoder left that threw
  return writer;
};

export default protobuf;
