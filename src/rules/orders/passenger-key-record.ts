/**
 * The record of the passenger key, in the plain key `railkv/passenger-key`. It has one of three forms:
 *
 * - A salt, from which the key follows together with the secret.
 * - A salt, from which the key follows alone. A cluster has this form if it began its key without a secret, below cluster level 32.
 * - That same salt, wrapped with a secret (AES key wrap, RFC 5649). Wrapping keeps every passenger id, so tickets, saved passengers
 *   and the ids that programs have stored stay valid. It also protects the existing ids, which new ids for new orders would not.
 */
import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto';
import { field, parseJson } from '../../env/json.js';
import { serviceKey } from '../cluster/service-records.js';
import { PassengerKey } from './passenger-document.js';

export const PASSENGER_KEY = serviceKey('passenger-key');

const WRAP = 'id-aes256-wrap-pad';
/** The initial value that RFC 5649 prescribes. */
const WRAP_IV = Buffer.from('a65959a6', 'hex');

const wrappingKey = (secret: string): Buffer =>
  Buffer.from(hkdfSync('sha256', secret, '', 'railkv passenger salt', 32));

type Field = 'salt' | 'wrappedSalt' | 'fingerprint';

function fieldOf(record: Uint8Array, name: Field): string {
  const value = field(parseJson(record), name);
  return typeof value === 'string' ? value : '';
}

const encode = (fields: Partial<Record<Field, string>>): Uint8Array => Buffer.from(JSON.stringify(fields));

/** @param secret Empty for a key without a secret. */
export const newKeyRecord = (salt: string, secret: string): Uint8Array =>
  encode({ salt, fingerprint: new PassengerKey(salt, secret).fingerprint });

/** Returns the key, or undefined if the record needs another secret or is corrupt. A record without a secret opens with any. */
export function openKeyRecord(record: Uint8Array, secret: string): PassengerKey | undefined {
  const salt = fieldOf(record, 'salt') || unwrap(fieldOf(record, 'wrappedSalt'), secret);
  if (salt === '') return undefined;
  return [new PassengerKey(salt, secret), new PassengerKey(salt, '')].find(
    ({ fingerprint }) => fingerprint === fieldOf(record, 'fingerprint'),
  );
}

/** Whether the record alone yields the key, so that the reader of a snapshot could test guessed document numbers. */
export const lacksSecret = (record: Uint8Array): boolean => openKeyRecord(record, '') !== undefined;

/** @param record A record that lacks a secret. */
export function wrapKeyRecord(record: Uint8Array, secret: string): Uint8Array {
  const cipher = createCipheriv(WRAP, wrappingKey(secret), WRAP_IV);
  const wrapped = Buffer.concat([cipher.update(fieldOf(record, 'salt')), cipher.final()]);
  return encode({ wrappedSalt: wrapped.toString('base64url'), fingerprint: fieldOf(record, 'fingerprint') });
}

/** Returns an empty string if the salt was wrapped with another secret. */
function unwrap(wrapped: string, secret: string): string {
  const decipher = createDecipheriv(WRAP, wrappingKey(secret), WRAP_IV);
  try {
    return Buffer.concat([decipher.update(wrapped, 'base64url'), decipher.final()]).toString();
  } catch {
    return '';
  }
}
