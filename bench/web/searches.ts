/** The load of searches: GET requests for a list of paths in turn. */
import { join } from 'node:path';
import type { Open } from '../load/load-process.js';
import { HttpClient } from './http-client.js';

export interface SearchOptions {
  readonly origin: string;
  readonly paths: readonly string[];
}

export const searches = join(import.meta.dirname, 'searches.js');

export const open: Open<SearchOptions> = async ({ origin, paths }) => {
  const client = new HttpClient(origin);
  return { send: (n) => client.get(paths[n % paths.length]!), close: () => client.close() };
};
