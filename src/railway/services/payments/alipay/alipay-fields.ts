/** The formats of Alipay's fields: trade and refund numbers, amounts, times, and the parameter that carries the order. */
import { createHash } from 'node:crypto';
import { RailkvError } from '../../../../proto/errors.js';
import type { PaidOrder } from '../provider.js';

const PASSBACK_LENGTH_MAX = 512;
const SUBJECT_LENGTH_MAX = 128;
/** Alipay's times have no zone, and are in Beijing time, which has no daylight saving. */
const BEIJING_OFFSET_MS = 8 * 3_600_000;
const TRADE_NUMBER = /^railkv_[0-9a-f]{40}_(\d{1,12})$/;

/** Alipay's trade and refund numbers may contain at most 64 letters, digits and underscores, so they are built from hashes. */
const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 40);

/**
 * Returns the merchant's number of a trade (`out_trade_no`). The number ends with the expiry time of the payment link. That time
 * is needed when Alipay does not know the trade: the payment is open before it, and closed after it. It cannot be read from the
 * order, because an order that has ended no longer shows its payment deadline.
 */
export const tradeNumberOf = ({ cluster, reference, buyer }: PaidOrder, expiresMs: number): string =>
  `railkv_${hashOf(JSON.stringify([cluster, reference, buyer]))}_${Math.ceil(expiresMs / 1_000)}`;

/** Returns when the link of a trade expires, or undefined for the number of a trade that another program has created. */
export function expiryOf(tradeNumber: string): number | undefined {
  const seconds = TRADE_NUMBER.exec(tradeNumber)?.[1];
  return seconds === undefined ? undefined : 1_000 * Number(seconds);
}

/** Returns the merchant's number of a refund (`out_request_no`). */
export const refundNumberOf = (key: string): string => `railkv_${hashOf(key)}`;

export const toYuan = (fen: number): string =>
  `${Math.floor(fen / 100)}.${String(fen % 100).padStart(2, '0')}`;

export function fromYuan(yuan: string | undefined): number {
  const [, whole, decimals = ''] = /^(\d+)(?:\.(\d{1,2}))?$/.exec(yuan ?? '') ?? [];
  if (whole === undefined) throw new Error(`Alipay's response has the invalid amount "${yuan}"`);
  return 100 * Number(whole) + Number(decimals.padEnd(2, '0'));
}

export const toBeijingTime = (ms: number): string =>
  new Date(ms + BEIJING_OFFSET_MS).toISOString().slice(0, 19).replace('T', ' ');

export const fromBeijingTime = (time: string): number => Date.parse(`${time.replace(' ', 'T')}+08:00`);

/** Alipay rejects a subject that contains `/`, `=` or `&`. */
export const subjectOf = (title: string): string =>
  [...title.replace(/[/=&]/g, ' ')].slice(0, SUBJECT_LENGTH_MAX).join('');

/**
 * Encodes an order for `passback_params`, which Alipay returns with the trade. Base64url survives any URL encoding and decoding.
 * @throws RailkvError INVALID_REQUEST if the result is too long.
 */
export function passbackOf({ cluster, reference, buyer }: PaidOrder): string {
  const passback = Buffer.from(JSON.stringify([cluster, reference, buyer])).toString('base64url');
  if (passback.length <= PASSBACK_LENGTH_MAX) return passback;
  throw new RailkvError(
    'INVALID_REQUEST',
    `the reference and the buyer's name of ${reference} exceed the 384 bytes that Alipay can store: order again with a shorter key`,
  );
}

export function orderInPassback(passback: string | undefined): PaidOrder | undefined {
  try {
    const [cluster, reference, buyer] = JSON.parse(
      Buffer.from(passback ?? '', 'base64url').toString(),
    ) as unknown[];
    const isOrder = typeof cluster === 'string' && typeof reference === 'string' && typeof buyer === 'string';
    return isOrder ? { cluster, reference, buyer } : undefined;
  } catch {
    return undefined;
  }
}
