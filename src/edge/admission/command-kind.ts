/**
 * Classifies an encoded Command for admission control. Only the protobuf field tags are read, because rejecting a command must
 * cost far less than executing it. Malformed bytes count as a sale and are rejected later, when they are decoded.
 */
import { Fields } from '../../proto/fields.js';
import type { Work } from './node-limit.js';

/**
 * The field numbers in Command.body of commands that free resources or resolve an unknown outcome: confirm, cancel, refund,
 * get_outcome, and the payment and notification commands of the services. Admission control never rejects these.
 */
const SETTLING = new Set([13, 14, 15, 16, 17, 18, 19, 20, 21]);
const FIRST_BODY_FIELD = 10;

export const settles = (body: number): boolean => SETTLING.has(body);

export function workOf(command: Uint8Array): Work {
  return settles(bodyField(command)) ? 'settle' : 'sale';
}

/** @returns the number of the first field of Command.body, or 0 when there is none */
export const bodyField = (command: Uint8Array): number => bodyAmong(new Fields(command));

export function bodyAmong(fields: Fields): number {
  while (fields.next()) if (fields.number >= FIRST_BODY_FIELD) return fields.number;
  return 0;
}
