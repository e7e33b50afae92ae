/**
 * Wraps the `state` database so that the directory's format version is raised before the first row that needs the newer format is
 * written. An older binary then refuses the directory instead of misreading it. Without this, an older binary could overlook rows
 * that hold several orders and mark their train run as damaged, or rewrite an order without its payment data.
 */
import {
  CORRECTIONS_DIRECTORY_FORMAT,
  DISRUPTIONS_DIRECTORY_FORMAT,
  FACTS_DIRECTORY_FORMAT,
  KEY_TREE_DIRECTORY_FORMAT,
  LEDGER_DIRECTORY_FORMAT,
  LIFE_CYCLE_DIRECTORY_FORMAT,
  LINKS_DIRECTORY_FORMAT,
  LOCKS_DIRECTORY_FORMAT,
  REVISIONS_DIRECTORY_FORMAT,
  SHARED_GROUPS_DIRECTORY_FORMAT,
  SHARED_ROWS_DIRECTORY_FORMAT,
  TERMS_DIRECTORY_FORMAT,
} from '../../proto/versions.js';
import type { Engine } from '../engine.js';
import {
  isCorrectionsRow,
  isDisruptionsRow,
  isFactsRow,
  isKeysRow,
  isLedgerRow,
  isLifeCycleRow,
  isLinksRow,
  isLocksRow,
  isOrdersRow,
  isRevisionsRow,
  isSharedGroupRow,
  isTermsRow,
} from '../state/physical-key.js';
import type { OpenIdentity } from './identity.js';

/** Newest format first. Each format includes all older ones. */
const NEEDS = [
  { format: DISRUPTIONS_DIRECTORY_FORMAT, isRow: isDisruptionsRow },
  { format: FACTS_DIRECTORY_FORMAT, isRow: isFactsRow },
  { format: SHARED_GROUPS_DIRECTORY_FORMAT, isRow: isSharedGroupRow },
  { format: LOCKS_DIRECTORY_FORMAT, isRow: isLocksRow },
  { format: LINKS_DIRECTORY_FORMAT, isRow: isLinksRow },
  { format: REVISIONS_DIRECTORY_FORMAT, isRow: isRevisionsRow },
  { format: CORRECTIONS_DIRECTORY_FORMAT, isRow: isCorrectionsRow },
  { format: LIFE_CYCLE_DIRECTORY_FORMAT, isRow: isLifeCycleRow },
  { format: TERMS_DIRECTORY_FORMAT, isRow: isTermsRow },
  { format: KEY_TREE_DIRECTORY_FORMAT, isRow: isKeysRow },
  { format: LEDGER_DIRECTORY_FORMAT, isRow: isLedgerRow },
  { format: SHARED_ROWS_DIRECTORY_FORMAT, isRow: isOrdersRow },
];

export function withFormatUpgrade(engine: Engine, identity: OpenIdentity): Engine {
  return {
    write: (ops, options) => {
      const needed = NEEDS.find(
        ({ format, isRow }) => identity.current.format < format && ops.some(({ key }) => isRow(key)),
      );
      if (needed === undefined) return engine.write(ops, options);
      return identity.raiseFormat(needed.format).then(() => engine.write(ops, options));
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
