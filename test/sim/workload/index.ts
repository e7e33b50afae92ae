/** The default workload of simulations. */

import type { Plan } from '../plan.js';
import type { Workload } from '../world.js';
import { Railway } from './railway.js';

export const createWorkload = ({ keys, links, typed, shared }: Plan): Workload =>
  new Railway(keys, links, typed, shared);
