/** Divides the orders that an amendment affects into those with seats and those on the waitlist. */
import type { AmendmentEffects, AmendmentPreview, OrderCount } from '../../client/index.js';

export type Effect = Exclude<keyof AmendmentEffects, 'refunds'>;

/** The keys are the nouns by which messages call these people. */
export type Affected = Readonly<Record<'passenger' | 'waiter', OrderCount>>;

export function affectedBy(preview: AmendmentPreview, effect: Effect): Affected {
  const { orders, passengers } = preview[effect];
  const waiter = preview.waiting?.[effect] ?? { orders: 0, passengers: 0 };
  return {
    passenger: { orders: orders - waiter.orders, passengers: passengers - waiter.passengers },
    waiter,
  };
}
