/** The load of searches: GET requests for a list of paths in turn. */
import { join } from 'node:path';
import type { Open } from '../load/load-process.js';
import { HttpClient } from './http-client.js';

export interface SearchOptions {
  readonly origin: string;
  readonly paths: readonly string[];
  /** If set, a sample of the responses is parsed, and one that lacks trains, lines or prices fails as INCOMPLETE. */
  readonly isChecked?: boolean;
}

export interface Offer {
  readonly id: string;
  readonly classes: readonly {
    readonly class: string;
    readonly seatsLeft: number;
    readonly price?: number;
  }[];
}

export interface OfferList {
  readonly data: readonly Offer[];
  readonly unanswered?: readonly unknown[];
  readonly pricesMissing?: boolean;
}

/** Parsing every response would take the servers' CPU away. */
const CHECK_EVERY = 50;

export const isComplete = ({ data, unanswered = [], pricesMissing }: OfferList): boolean =>
  data.length > 0 && unanswered.length === 0 && pricesMissing !== true;

export const searches = join(import.meta.dirname, 'searches.js');

export const open: Open<SearchOptions> = async ({ origin, paths, isChecked }) => {
  const client = new HttpClient(origin);
  // Generators start at different paths, because otherwise one would fill the caches for the other.
  const first = Math.floor(Math.random() * paths.length);
  const send = async (n: number): Promise<void> => {
    const path = paths[(first + n) % paths.length]!;
    if (!isChecked || n % CHECK_EVERY > 0) await client.get(path);
    else if (!isComplete(await client.getJson(path))) throw new Error('INCOMPLETE');
  };
  return { send, close: () => client.close() };
};
