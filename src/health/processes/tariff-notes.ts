/** Notes that the order services have different fares. That is no fault, because it is normal while a new fare file is rolled out. */

import type { ServiceStatus } from '../../client/index.js';
import type { Problem } from '../problem.js';

type Process = { readonly address: string; readonly status: ServiceStatus | undefined };

export function tariffNotes(services: readonly Process[]): Problem[] {
  const byHash = new Map<string, string[]>();
  for (const { address, status } of services)
    if (status?.faresHash) byHash.getOrInsert(status.faresHash, []).push(address);
  if (byHash.size < 2) return [];
  const sides = [...byHash.values()].map((addresses) => addresses.join(', '));
  return [
    {
      kind: 'fares-differ',
      subject: sides.join(', '),
      message: `the services at ${sides.join(' have other fares than those at ')}, so buyers may get PRICE_CHANGED`,
      next: 'give every service process the same fare files and reduced fares, which it loads without a restart',
    },
  ];
}
