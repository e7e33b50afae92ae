/**
 * Wraps an engine so that a read that the operating system refuses (too many open files, permission denied, a missing file) ends
 * the process. Such an error does not mean that the data is corrupt, so no replica may be marked as damaged for it. The next
 * start reports the cause.
 */

import { die, endProcess } from '../../env/end-process.js';
import type { Env } from '../../env/env.js';
import type { Engine } from '../engine.js';
import { forwardingTo } from '../forwarding-engine.js';
import { StoreError } from '../store-error.js';

const UNREADABLE = 'a database of this node can no longer be read';

const isUnusable = (error: unknown): boolean => error instanceof StoreError && error.code === 'UNUSABLE';

export function withFatalReads(engine: Engine, env: Env): Engine {
  const read = async <T>(reading: Promise<T>): Promise<T> => {
    try {
      return await reading;
    } catch (error) {
      if (!isUnusable(error)) throw error;
      return await die(env, UNREADABLE, error);
    }
  };
  return {
    ...forwardingTo(engine),
    getSync: (key) => {
      try {
        return engine.getSync(key);
      } catch (error) {
        if (isUnusable(error)) endProcess(env, UNREADABLE, error);
        throw error;
      }
    },
    getMany: (keys) => read(engine.getMany(keys)),
    scan: (range, limit, bytesMax) => read(engine.scan(range, limit, bytesMax)),
    clear: (range) => read(engine.clear(range)),
    snapshot: (options) => {
      const snapshot = engine.snapshot(options);
      return {
        scan: (range, limit, bytesMax) => read(snapshot.scan(range, limit, bytesMax)),
        keys: (range, limit) => read(snapshot.keys(range, limit)),
        getMany: (keys) => read(snapshot.getMany(keys)),
        close: () => read(snapshot.close()),
      };
    },
  };
}
