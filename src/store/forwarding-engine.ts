/** The base of the wrappers that change only some calls of an engine. */
import type { Engine } from './engine.js';

export const forwardingTo = (engine: Engine): Engine => ({
  write: (ops, options) => engine.write(ops, options),
  getSync: (key) => engine.getSync(key),
  getMany: (keys) => engine.getMany(keys),
  scan: (range, limit, bytesMax) => engine.scan(range, limit, bytesMax),
  clear: (range) => engine.clear(range),
  snapshot: (options) => engine.snapshot(options),
  sizeOf: (range) => engine.sizeOf(range),
  compact: (range) => engine.compact(range),
  corruptFile: (withinMs) => engine.corruptFile(withinMs),
  close: () => engine.close(),
});
