/** All targets of the fuzzer, by name. */
import { CREDENTIAL_TARGETS } from './credential-targets.js';
import { FILE_TARGETS } from './file-targets.js';
import { STORE_TARGETS } from './store-targets.js';
import type { TargetFactory } from './target.js';

export const TARGETS: Readonly<Record<string, TargetFactory>> = {
  ...STORE_TARGETS,
  ...CREDENTIAL_TARGETS,
  ...FILE_TARGETS,
};
