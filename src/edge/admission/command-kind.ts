/** Which kind of work an encoded Command asks for, from its tags alone: a refusal must cost far less than a sale, so
 *  nothing is decoded. Bytes that are no Command count as a sale; whoever decodes them refuses them. */
import { Fields } from '../../proto/fields.js';
import type { Work } from './node-limit.js';

/** Fields of Command.body that free resources or settle a doubt: confirm, cancel, refund, get_outcome, and what services say of
 *  an order's money and messages. */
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
