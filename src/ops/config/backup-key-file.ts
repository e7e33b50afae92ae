/** The syntax of the file that `backup.keyFrom` names. The backup reads its keys, and `railkv deploy` checks them. */
import { UsageError } from '../../text/usage-error.js';

export const BACKUP_KEY_PREFIX = 'railkv-backup-';
const KEY_LINE = new RegExp(`^${BACKUP_KEY_PREFIX}([0-9a-f]{64})$`, 'i');

/**
 * Returns the keys as hexadecimal digits. There is at least one.
 * @throws UsageError unless the text has one key on each line, apart from comments
 */
export const backupKeysIn = (text: string): string[] =>
  text
    .replaceAll(/#.*/g, '')
    .trim()
    .split(/\s+/)
    .map((word, at) => {
      const [, hex] = KEY_LINE.exec(word) ?? [];
      if (hex === undefined)
        throw new UsageError(
          `key ${at + 1} of the backup's key file is not ${BACKUP_KEY_PREFIX} followed by 64 hexadecimal digits`,
          'use the file that railkv cert backup wrote',
        );
      return hex.toLowerCase();
    });
