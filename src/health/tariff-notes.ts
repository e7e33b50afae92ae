/** Notes on the fares and rules of the order services. They are not faults, because an older `railkv status` exits with 5 for any fault. */

import type { ServiceStatus } from '../client/index.js';
import { escapeControlsInLines } from '../text/escape.js';
import type { Problem } from './problem.js';

type Process = { readonly address: string; readonly status: ServiceStatus | undefined };

export const tariffNotes = (services: readonly Process[]): Problem[] => [
  ...differingFares(services),
  ...freeFares(services),
];

function differingFares(services: readonly Process[]): Problem[] {
  const byHash = new Map<string, string[]>();
  for (const { address, status } of services)
    if (status?.faresHash) byHash.set(status.faresHash, [...(byHash.get(status.faresHash) ?? []), address]);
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

function freeFares(services: readonly Process[]): Problem[] {
  const kinds = new Set(services.flatMap(({ status }) => status?.freeAlone ?? []));
  if (kinds.size === 0) return [];
  return [
    {
      kind: 'free-fare-unlimited',
      subject: 'orders',
      message: `the free fare for ${escapeControlsInLines([...kinds].join(', '))} needs no paying passenger, so one account can take every seat through the API`,
      next: 'set freeNeedsPaying: true in the order rules: docs/fares.md#reduced-fares',
    },
  ];
}
