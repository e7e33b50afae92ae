/**
 * Formats `-o json` output: one document, followed by a line break. docs/reference/cli-json.md lists the fields. New fields may be added, but
 * existing fields are never removed.
 */
import { isUtf8 } from 'node:buffer';
import { escapeControlsInLines } from '../../text/escape.js';

export type Json =
  string | number | boolean | null | readonly Json[] | { readonly [name: string]: Json | undefined };

export function renderJson(value: Json): string {
  return `${escapeControlsInLines(JSON.stringify(value, undefined, 2))}\n`; // stringify leaves some control characters unescaped
}

/** Formats one document of a stream in the format JSON Lines. */
export const renderJsonLine = (value: object): string => `${escapeControlsInLines(JSON.stringify(value))}\n`;

/** Represents a value from the key-value store in JSON: as text if it is valid UTF-8, otherwise as base64. */
export function jsonBytes(bytes: Uint8Array): { text: string } | { base64: string } {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return isUtf8(buffer) ? { text: buffer.toString() } : { base64: buffer.toString('base64') };
}
