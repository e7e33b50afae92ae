/** Purchases and queries over the SDK of a build. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { connect, ReadLevel, RunKey, TlsOptions } from '../../src/client/index.js';
import { purchase } from '../cluster/trains.js';
import type { Open } from './load-process.js';

export interface SdkOptions {
  /** The dist/ directory of the build whose SDK is used. */
  readonly dist: string;
  readonly seeds: readonly string[];
  /**
   * If absent, connections are plaintext. With TLS the certificate identifies the caller, and the caller name that is passed to
   * `open` only keeps the passenger ids distinct.
   */
  readonly tls?: TlsOptions | undefined;
  /** `sold-out`: purchases that have to be refused. */
  readonly work: 'buy' | 'query' | 'sold-out';
  readonly read: ReadLevel;
  readonly runs: readonly RunKey[];
  /** The caller's name, if it is not to be that of the load process. */
  readonly as?: string;
}

export const sdkRequests = join(import.meta.dirname, 'sdk-requests.js');

export const sdkOf = (dist: string): Promise<{ readonly connect: typeof connect }> =>
  import(pathToFileURL(join(dist, 'src/client/index.js')).href);

/** Rejects unless the purchase is refused as sold out. */
export async function expectSoldOut(purchased: Promise<unknown>): Promise<void> {
  const reason = await purchased.then(
    () => 'SOLD',
    (error: { readonly reason: string }) => error.reason,
  );
  if (reason !== 'SOLD_OUT') throw new Error(`${reason} instead of SOLD_OUT`);
}

export const open: Open<SdkOptions> = async ({ dist, seeds, tls, work, read, runs, as }, caller) => {
  const sdk = await sdkOf(dist);
  const client = await sdk.connect({ seeds, caller: as ?? caller, ...(tls && { tls }) });
  const buy = (n: number): Promise<unknown> => client.tickets.buy(purchase(runs, n, `${caller}-${n}`));
  const refused = (n: number): Promise<void> => expectSoldOut(buy(n));
  const query = (n: number): Promise<unknown> => client.tickets.run(runs[n % runs.length]!, { read });
  return { send: { buy, query, 'sold-out': refused }[work], close: () => client.close() };
};
