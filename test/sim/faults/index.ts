/** Lists by name every kind of fault that can overlap with others. */
import type { FaultKind } from '../plan.js';
import * as clients from './clients.js';
import * as clocks from './clocks.js';
import * as disks from './disks.js';
import type { Begin } from './fault.js';
import * as links from './links.js';
import * as machines from './machines.js';
import * as members from './members.js';
import * as memory from './memory.js';
import * as partitions from './partitions.js';
import * as placement from './placement.js';
import * as processes from './processes.js';
import * as splits from './splits.js';
import { upgrade } from './versions.js';
import * as weather from './weather.js';

/** `lostQuorum` is not listed, because it runs after all other faults have ended. See `disaster.ts`. */
export const FAULTS: Readonly<Record<Exclude<FaultKind, 'lostQuorum'>, Begin>> = {
  ...weather,
  ...partitions,
  ...links,
  ...processes,
  ...clocks,
  ...disks,
  ...clients,
  ...members,
  ...memory,
  ...splits,
  ...placement,
  ...machines,
  upgrade,
};
