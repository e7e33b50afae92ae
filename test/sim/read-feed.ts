import type { ChangeBatch } from '../../src/client/feed/feed-types.js';

/** Reads a change feed that does not follow to its end. */
export async function readFeed<Change>(
  feed: AsyncIterable<ChangeBatch<Change>>,
): Promise<{ readonly changes: readonly Change[]; readonly cursor: string }> {
  const changes: Change[] = [];
  let cursor = '';
  for await (const batch of feed) {
    changes.push(...batch.changes);
    cursor = batch.cursor;
  }
  return { changes, cursor };
}
