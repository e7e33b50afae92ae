/** Classifies the errors that are no fault of the request, so that the shop, the staff site and the console name the same cause. */
import type { RailkvError } from '../../../client/index.js';
import { isServiceOutage } from '../../../client/orders/service-calls.js';
import { isNotReady, reachesNoNode } from '../../../proto/not-ready.js';

/** The caller is over its `rate`, the system is `busy`, or a `service` or the `cluster` is unavailable. */
export type Outage = 'rate' | 'busy' | 'service' | 'cluster';

/** Returns undefined unless repeating the request later may succeed. */
export function outageOf(error: RailkvError): Outage | undefined {
  const { reason, retry } = error;
  if (reason === 'RATE_LIMITED') return 'rate';
  if (isNotReady(error)) return reachesNoNode(error) ? 'cluster' : 'service';
  if (reason === 'SERVER_BUSY') return 'busy';
  if (isServiceOutage(error)) return 'service';
  return retry === 'later' || retry === 'elsewhere' || reason === 'DEADLINE_EXCEEDED' ? 'cluster' : undefined;
}

/** True if the request may have had an effect although it failed. */
export const isUncertain = ({ reason, retry }: RailkvError): boolean =>
  retry === 'same-id' || reason === 'DEADLINE_EXCEEDED';
