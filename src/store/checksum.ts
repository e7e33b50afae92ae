/**
 * Checksums for stored values. A "sealed" value ends with the CRC32C of its key and content, so every read detects a value that
 * is corrupt or stored under the wrong key.
 */

import { crc32c } from 'node:zlib';
import { smallInteger } from '../env/small-integer.js';
import { smallBytes } from './small-bytes.js';

export const CHECKSUM_BYTES = 4;

export function withChecksum(key: Uint8Array, value: Uint8Array): Uint8Array {
  const sealed = smallBytes(value.length + CHECKSUM_BYTES);
  sealed.set(value);
  return withSeal(sealed, key, value);
}

/** @param value must be followed by `CHECKSUM_BYTES` of free space in its buffer */
export const appendChecksumInPlace = (key: Uint8Array, value: Uint8Array): Uint8Array =>
  withSeal(new Uint8Array(value.buffer, value.byteOffset, value.length + CHECKSUM_BYTES), key, value);

function withSeal(sealed: Uint8Array, key: Uint8Array, value: Uint8Array): Uint8Array {
  writeU32(sealed, value.length, crc32c(value, crc32c(key)));
  return sealed;
}

/** @returns a view of the value without its checksum, or undefined if the checksum does not match */
export function verifyChecksum(key: Uint8Array, sealed: Uint8Array): Uint8Array | undefined {
  const length = sealed.length - CHECKSUM_BYTES;
  if (length < 0) return undefined;
  const value = sealed.subarray(0, length);
  return crc32c(value, crc32c(key)) === readU32(sealed, length) ? value : undefined;
}

export function writeU32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = (value >>> 16) & 0xff;
  bytes[at + 2] = (value >>> 8) & 0xff;
  bytes[at + 3] = value & 0xff;
}

export function readU32(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0;
}

const SPAN = 2 ** 32;

/** Writes each value as eight big-endian bytes, so that byte order equals numeric order. @param values integers below 2^53 */
export function writeU53(bytes: Uint8Array, at: number, ...values: readonly number[]): void {
  for (let i = 0; i < values.length; i += 1) {
    const value = values[i] as number;
    writeU32(bytes, at + 8 * i, Math.floor(value / SPAN));
    writeU32(bytes, at + 8 * i + 4, value >>> 0);
  }
}

export function readU53(bytes: Uint8Array, at: number): number {
  return smallInteger(readU32(bytes, at) * SPAN + readU32(bytes, at + 4));
}
