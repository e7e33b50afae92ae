/**
 * Wraps the `state` database so that the directory's format version is raised before the first row that needs the newer format is
 * written. An older binary then refuses the directory instead of misreading it. Without this, an older binary could overlook rows
 * that hold several orders and mark their train run as damaged, or rewrite an order without its payment data.
 */
import { SHARED_ROWS_DIRECTORY_FORMAT } from '../../proto/versions.js';
import type { Engine } from '../engine.js';
import { FORMAT_ROWS } from '../state/key-bytes.js';
import { groupRowOf, isOrdersRow } from '../state/physical-key.js';
import type { OpenIdentity } from './identity.js';

/** Returns `format`, or the newer one that the key needs. Each format includes all older ones. */
function formatWith(format: number, { key }: { readonly key: Uint8Array }): number {
  const row = groupRowOf(key);
  if (row !== undefined) return Math.max(format, FORMAT_ROWS.get(row)?.format ?? 0);
  return format < SHARED_ROWS_DIRECTORY_FORMAT && isOrdersRow(key) ? SHARED_ROWS_DIRECTORY_FORMAT : format;
}

export function withFormatUpgrade(engine: Engine, identity: OpenIdentity): Engine {
  return {
    write: (ops, options) => {
      const needed = ops.reduce(formatWith, identity.current.format);
      if (needed === identity.current.format) return engine.write(ops, options);
      return identity.raiseFormat(needed).then(() => engine.write(ops, options));
    },
    getSync: (key) => engine.getSync(key),
    getMany: (keys) => engine.getMany(keys),
    scan: (range, limit, bytesMax) => engine.scan(range, limit, bytesMax),
    clear: (range) => engine.clear(range),
    snapshot: (options) => engine.snapshot(options),
    sizeOf: (range) => engine.sizeOf(range),
    compact: (range) => engine.compact(range),
    close: () => engine.close(),
  };
}
