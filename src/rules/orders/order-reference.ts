/**
 * Formats and parses order references: `line/train/date/order-id`, with each part percent-encoded where necessary. A reference
 * contains everything needed to route a command to the order, so finding an order never needs a scan.
 */
import { memoiseLastRun } from '../trains/last-run.js';

/** The parts of an order reference. */
export interface OrderAddress {
  /** The id of the line. */
  readonly line: string;
  /** The train number as published. */
  readonly train: string;
  /** The run's date of origin, as `YYYY-MM-DD`. */
  readonly date: string;
  /** The id of the order. */
  readonly orderId: string;
}

const PLAIN = /^[\w.-]*$/;

/**
 * Escapes only the characters that would break the reference into parts or are special to a shell. Letters of every script stay
 * readable.
 */
function escapePart(part: string): string {
  if (PLAIN.test(part)) return part;
  return part.replace(/[%/\s'"`$\\&|;<>()*?!#~]/gu, (character) =>
    encodeURIComponent(character).replace(/^([^%])$/, hexOf),
  );
}
const hexOf = (character: string): string =>
  `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;

const runPart = memoiseLastRun((...names) => [...names.map(escapePart), ''].join('/'));

/** Builds the printable reference of an order: `line/train/date/order-id`, with special characters percent-encoded. */
export function formatOrderReference(order: OrderAddress): string {
  const { line, train, date, orderId } = order;
  return runPart(line, train, date) + escapePart(orderId);
}

/**
 * Returns a reference as tickets print it, with spaces and punctuation unescaped. It parses to the same address. A space stays escaped
 * next to another one and at the ends, because a page would not show it there.
 */
export const printedReference = (reference: string): string =>
  reference.replace(/(?<!^|%20)%20(?!%20|$)|%(?:2[1-46-9A]|3[BCEF]|5C|60|7[CE])/g, decodeURIComponent);

/** Splits an order reference into its parts. Returns undefined if `text` is not a valid reference. */
export function parseOrderReference(text: string): OrderAddress | undefined {
  const parts = text.split('/');
  if (parts.length !== 4) return undefined;
  try {
    const unescaped = text.includes('%') ? parts.map(decodeURIComponent) : parts;
    const [line, train, date, orderId] = unescaped as [string, string, string, string];
    if (line === '' || train === '' || orderId === '' || !/^\d{4}-\d{2}-\d{2}$/.test(date)) return undefined;
    return { line, train, date, orderId };
  } catch {
    return undefined; // The percent-encoding is malformed.
  }
}
