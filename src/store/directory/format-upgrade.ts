/**
 * Wraps the `state` database so that the directory's format is raised before the first row of the newest level is written. A node can
 * apply such a row before it hears of the level, and the previous release must then refuse the directory instead of misreading it.
 */

import { DIRECTORY_FORMAT } from '../../proto/versions.js';
import type { Engine } from '../engine.js';
import { forwardingTo } from '../forwarding-engine.js';
import { ROW_LEVEL_33 } from '../state/key-bytes.js';
import { groupRowOf } from '../state/physical-key.js';
import type { OpenIdentity } from './identity.js';

export function withFormatUpgrade(engine: Engine, identity: OpenIdentity): Engine {
  return {
    ...forwardingTo(engine),
    write: (ops, options) => {
      const isRaised = identity.current.format === DIRECTORY_FORMAT;
      if (isRaised || !ops.some(({ key }) => groupRowOf(key) === ROW_LEVEL_33))
        return engine.write(ops, options);
      return identity.raiseFormat(DIRECTORY_FORMAT).then(() => engine.write(ops, options));
    },
  };
}
