/** Lists by name every kind of fault that can overlap with others. */
import type { FaultKind, LateFaultKind } from '../plan.js';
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
import * as requests from './requests.js';
import * as restarts from './restarts.js';
import * as splits from './splits.js';
import * as traffic from './traffic.js';
import { upgrade } from './versions.js';
import * as weather from './weather.js';

/** The faults of `disasters/after-faults.ts` and `steady-faults.ts` are not listed, because they run after all other faults have ended. */
export const FAULTS: Readonly<Record<Exclude<FaultKind, LateFaultKind>, Begin>> = {
  ...weather,
  ...partitions,
  ...links,
  ...processes,
  ...clocks,
  ...disks,
  ...clients,
  ...members,
  ...requests,
  ...memory,
  ...splits,
  ...placement,
  ...machines,
  ...restarts,
  ...traffic,
  upgrade,
};
