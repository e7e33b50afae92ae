/** The option of the reads for which a payment, cancellation or refund waits. A full node serves them from its reserve. */
import type { CallOptions } from '../../client/index.js';

/** The option is not part of the SDK's public types. */
export const SETTLING = { settles: true } as CallOptions;
