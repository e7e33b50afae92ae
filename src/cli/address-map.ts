/** Reads RAILKV_ADDRESS_MAP, which replaces addresses that the cluster announces, but that this machine cannot reach. */
import { isHostAndPort } from '../ops/launch/seeds.js';
import { UsageError } from '../text/usage-error.js';

const VARIABLE = 'RAILKV_ADDRESS_MAP';

/** @throws UsageError unless the variable is empty or a list of ANNOUNCED=REACHABLE. */
export function addressMapOf(env: Readonly<Record<string, string | undefined>>): Record<string, string> {
  const entries = (env[VARIABLE] ?? '').split(',').filter((entry) => entry.trim() !== '');
  return Object.fromEntries(
    entries.map((entry) => {
      const pair = entry.split('=').map((address) => address.trim());
      if (pair.length === 2 && pair.every(isHostAndPort)) return pair;
      throw new UsageError(
        `'${entry}' in ${VARIABLE} is not a pair of addresses`,
        `write the announced address first, and separate pairs with commas: ${VARIABLE}=services:7401=localhost:7401`,
      );
    }),
  );
}

/** Returns the URL with its `host:port` replaced, if the map has it. */
export function mappedUrl(url: string, map: Readonly<Record<string, string>>): string {
  const mapped = new URL(url);
  mapped.host = map[mapped.host] ?? mapped.host;
  return mapped.href;
}
