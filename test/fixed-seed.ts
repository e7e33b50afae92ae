/** Gives every property test the same inputs in every run, so that a failure is caused by a change. PROPERTY_SEED tries other inputs. */
import * as fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['PROPERTY_SEED'] ?? 1) });
