/**
 * The buyer ids of agencies' customers. They are stored in orders and barcodes, so the mapping must never change. They have the format
 * of every other buyer id.
 */
import { createHash } from 'node:crypto';
import { CALLER_SHAPE } from '../../proto/principal.js';

const RESERVED = /^railkv:([^:]*):./;
const DIGEST_DIGITS = 48;

/**
 * Returns `railkv:AGENCY:CUSTOMER`. If that is too long, or ambiguous because the agency's name contains a colon, it returns
 * `railkv::DIGEST`. The two forms cannot collide, because no agency has an empty name, and no name contains a space.
 */
export function agencyBuyerId(agency: string, customer: string): string {
  const readable = `railkv:${agency}:${customer}`;
  if (!agency.includes(':') && CALLER_SHAPE.test(readable)) return readable;
  return `railkv::${createHash('sha256').update(`${agency} ${customer}`).digest('hex').slice(0, DIGEST_DIGITS)}`;
}

/** Whether a name has the form that is reserved for agencies' customers. */
export const isAgencyBuyerId = (name: string): boolean => RESERVED.test(name);

/** Returns the agency that a buyer id names. Returns undefined for a hashed id, and for any other buyer. */
export const agencyOfBuyer = (name: string): string | undefined => RESERVED.exec(name)?.[1] || undefined;
