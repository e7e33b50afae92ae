/** The option of the reads for which a payment, cancellation or refund waits. A full node serves them from its reserve. */
import type { CallOptions } from '../../client/index.js';

/** The option is not part of the SDK's public types. Nodes before 0.7 ignore it. */
export const SETTLING = { settles: true } as CallOptions;
