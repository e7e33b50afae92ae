/** The hold of the cluster level, and the messages of features that wait for a level. */
import { VERSIONS } from '../../proto/versions.js';

/**
 * An operator holds the cluster level by creating one plain key, so that an upgrade can be taken back. The level does not rise while
 * the key exists. Its value has no meaning.
 *
 * The hold is a plain key because every release stores one. It can therefore be set before the first node is upgraded, it is
 * replicated and saved in snapshots, and a release that does not know it ignores it. Only operators and services may write the key,
 * because it is under `railkv/`. Any caller that reads plain keys may read it, because `railkv status` shows it.
 */
export const LEVEL_HOLD_KEY = 'railkv/level-hold';

/** The end of the message of every VERSION_TOO_OLD error that is caused by the cluster level. */
const UNLESS_HELD = 'unless the level is held (railkv status shows the nodes to upgrade, and a hold)';

/** A feature that the previous release lacks: its name in an error message, and a test for the commands that use it. */
export type NewFeature<Command> = readonly [name: string, isUsedBy: (command: Command) => boolean];

/** The message of a VERSION_TOO_OLD error for a feature that the previous release lacks. */
export const needsNewLevel = (feature: string): string =>
  `${feature} needs the cluster to be at level ${VERSIONS.level}. The level rises automatically once every node runs a version that supports it, ${UNLESS_HELD}`;
