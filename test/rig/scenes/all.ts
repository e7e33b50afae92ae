/** Lists every scene. `npm run demo -- --help` prints this list. */
import type { Scene } from '../stage.js';
import { CRASHES } from './crashes.js';
import { DISASTER } from './disaster.js';
import { GROUP_CHANGES } from './group-changes.js';
import { GROW_AND_SHRINK } from './grow-and-shrink.js';
import { IMAGES } from './images.js';
import { MEASUREMENTS } from './measure.js';
import { NODE_CHANGES } from './node-changes.js';
import { OUTAGES } from './outages.js';
import { OWN_PAYMENTS } from './own-payments/own-payments.js';
import { PAID_SALES } from './paid-sales.js';
import { RECOVER } from './recover.js';
import { RECOVERY } from './recovery.js';
import { RUSH } from './rush/rush.js';
import { SNAPSHOT } from './snapshot.js';
import { SPLIT } from './split.js';
import { STORM } from './storm/storm.js';
import { DOWNGRADE } from './upgrade/downgrade.js';
import { BELOW_THE_FLOOR } from './upgrade/one-stop.js';
import { UPGRADE } from './upgrade/upgrade.js';
import { RECOVERED_DOWNGRADE } from './upgrade/way-back.js';
import { WALK } from './walk.js';

/** What an operator does during an unpaid sale. The campaign has a job for each that CI does not play. */
export const OPERATIONS: readonly Scene[] = [
  ...NODE_CHANGES,
  GROW_AND_SHRINK,
  ...OUTAGES,
  ...GROUP_CHANGES,
  SPLIT,
  RECOVER,
  SNAPSHOT,
];

export const SCENES: readonly Scene[] = [
  ...CRASHES,
  ...OPERATIONS,
  WALK,
  ...PAID_SALES,
  OWN_PAYMENTS,
  DISASTER,
  IMAGES,
  RECOVERY,
  STORM,
  RUSH,
  UPGRADE,
  DOWNGRADE,
  RECOVERED_DOWNGRADE,
  ...BELOW_THE_FLOOR,
  ...MEASUREMENTS,
];

/** The names that stand for other scenes. */
export const ALIASES: Readonly<Record<string, readonly string[]>> = {
  all: OPERATIONS.map(({ name }) => name),
  orders: ['walk', 'paid-sale'],
  downgrade: ['held-level', 'recovered-downgrade'],
  sale: ['paid-sale'],
  'change-quorum': ['hot-changes'],
  'decommission-kill': ['decommission'],
};
