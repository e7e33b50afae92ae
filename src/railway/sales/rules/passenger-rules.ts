/** The rules about the passengers of an order: who must accompany a free passenger, and how a saved passenger is labelled. */
import { type Order, RailkvError } from '../../../client/index.js';

/** The maximum number of passengers that one buyer can save. */
export const SAVED_PASSENGERS_MAX = 20;
export const LABEL_LENGTH_MAX = 30;

/** Control characters and invisible ones, except the two joiners with which Persian and Indic words are spelled. */
const INVISIBLE = /(?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u;
/** A label is stored as it is, so it must not contain something that looks like a document number. */
const LONG_NUMBER = /(?:\p{Nd}[\s\p{Pd}./]*){5}/u;

export const LABEL_SHAPE = `1 to ${LABEL_LENGTH_MAX} characters, without control characters or a number of 5 or more digits`;

export const isLabel = (text: string): boolean =>
  text.trim() !== '' && text.length <= LABEL_LENGTH_MAX && !INVISIBLE.test(text) && !LONG_NUMBER.test(text);

/** Whether passengers with these fares would all travel free. Such orders cost nothing, so one buyer could take every seat. */
export const lacksPayingPassenger = (fares: readonly number[]): boolean =>
  fares.length > 0 && fares.every((fare) => fare === 0);

/** @throws RailkvError INVALID_REQUEST if every fare is 0. */
export function checkPayingPassenger(fares: readonly number[]): void {
  if (lacksPayingPassenger(fares)) throw needsPaying('add a passenger who pays a fare');
}

/**
 * Rejects a refund that would leave only the free passengers of a paid order, because buying and refunding a paid ticket would
 * otherwise circumvent `checkPayingPassenger`.
 * @param refunded The ids of the passengers whose tickets are to be refunded. An empty list means all passengers.
 * @throws RailkvError INVALID_REQUEST
 */
export function checkPayingPassengerStays({ tickets, money }: Order, refunded: readonly string[]): void {
  if (money === undefined || refunded.length === 0) return;
  const faresOf = (isRefunded: boolean): number[] =>
    money.fares.filter(
      (_, at) => tickets[at]?.state === 'sold' && refunded.includes(tickets[at].passengerId) === isRefunded,
    );
  if (faresOf(true).some((fare) => fare > 0) && lacksPayingPassenger(faresOf(false)))
    throw needsPaying('refund the free tickets too, or keep a paid one');
}

const needsPaying = (next: string): RailkvError =>
  new RailkvError(
    'INVALID_REQUEST',
    `a passenger who travels free needs a paying one in the same order: ${next}`,
    {
      metadata: { field: 'passengers', rule: 'freeNeedsPaying' },
    },
  );
