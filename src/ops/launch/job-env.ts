/** The clock and the log of a long-running command that is neither a node nor a service. */
import type { Env } from '../../env/env.js';
import { realEnv } from '../../server/main/real-env.js';

export const jobEnv = (name: string): Env => realEnv('info', name);
