/**
 * Formats `-o json` output: one document, followed by a line break. docs/cli.md lists the fields. They may be added to, but never
 * removed.
 */
import { escapeControlsInLines } from '../../text/escape.js';

export type Json =
  | string
  | number
  | boolean
  | null
  | readonly Json[]
  | { readonly [name: string]: Json | undefined };

export function renderJson(value: Json): string {
  return `${escapeControlsInLines(JSON.stringify(value, undefined, 2))}\n`; // JSON leaves some control characters as they are
}

/** Represents a plain key's value in JSON: as text if it is valid UTF-8, otherwise as base64. */
export function jsonBytes(bytes: Uint8Array): { text: string } | { base64: string } {
  try {
    return { text: new TextDecoder('utf-8', { fatal: true }).decode(bytes) };
  } catch {
    return { base64: Buffer.from(bytes).toString('base64') };
  }
}
