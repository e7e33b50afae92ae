/** The load of searches: GET requests for a list of paths in turn. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Open } from '../load/load-process.js';
import { HttpClient } from './http-client.js';

export interface SearchOptions {
  readonly origin: string;
  readonly paths: readonly string[];
  /** If set, a sample of the responses is parsed, and one that lacks trains, lines or prices fails as INCOMPLETE. */
  readonly isChecked?: boolean;
  /** If set, a refusal that contains this message is counted as SEARCH_SHED, because SERVER_BUSY has other causes too. */
  readonly shedMessage?: string;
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
const SHED = Object.assign(new Error('the search queue has shed the search'), { reason: 'SEARCH_SHED' });
const ALONE = { searchesMax: 1_000, attemptsMax: 240, pauseMs: 250 } as const;

export const isComplete = ({ data, unanswered = [], pricesMissing }: OfferList): boolean =>
  data.length > 0 && unanswered.length === 0 && pricesMissing !== true;

export const searches = join(import.meta.dirname, 'searches.js');

export const open: Open<SearchOptions> = async ({ origin, paths, isChecked, shedMessage }) => {
  const client = new HttpClient(origin);
  // Generators start at different paths, because otherwise one would fill the caches for the other.
  const first = Math.floor(Math.random() * paths.length);
  const send = async (n: number): Promise<void> => {
    const path = paths[(first + n) % paths.length]!;
    try {
      if (!isChecked || n % CHECK_EVERY > 0) await client.get(path);
      else if (!isComplete(await client.getJson(path))) throw new Error('INCOMPLETE');
    } catch (error) {
      throw shedMessage !== undefined && String(error).includes(shedMessage) ? SHED : error;
    }
  };
  return { send, close: () => client.close() };
};

/**
 * Repeats each search alone until its response is complete. A server may shed searches under load, but not afterwards.
 * @returns The first search that stays incomplete, with its last response, or undefined if there is none.
 */
export async function incompleteAlone({ origin, paths }: SearchOptions): Promise<string | undefined> {
  for (const path of [...new Set(paths)].slice(0, ALONE.searchesMax))
    for (let attempt = 1; ; attempt += 1) {
      const response = await fetch(origin + path);
      const body = await response.text();
      if (response.ok && isComplete(JSON.parse(body) as OfferList)) break;
      if (attempt === ALONE.attemptsMax || !(response.ok || response.status === 503))
        return `${path} is incomplete even without load: ${body.slice(0, 300)}`;
      await sleep(ALONE.pauseMs);
    }
  return undefined;
}
