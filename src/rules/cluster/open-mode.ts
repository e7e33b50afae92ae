/**
 * The plain key that records an operator's choice of the sales mode `open` while the cluster's level cannot store it. Every release
 * stores such a key, so the choice can be made before the upgrade. Its value has no meaning. Every caller that reads plain keys may read it,
 * as the nodes and `railkv doctor` do.
 */
import { serviceKey } from './service-records.js';

export const OPEN_MODE_KEY = serviceKey('sales-open');
