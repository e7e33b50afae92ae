/** Counts what a node's databases hold, by kind. It reads the disk, so that it also finds rows which no API lists. */
import { pb } from '../../../src/proto/index.js';
import { verifyChecksum } from '../../../src/store/checksum.js';
import type { MemoryDisk } from '../../../src/store/memory/memory-disk.js';
import { decodeRowKey } from '../../../src/store/state/physical-key.js';

export type Census = ReadonlyMap<string, number>;

const TABLES = ['', 'group records', 'digests', '', 'staged rows', 'indexes of runs'];
const BUCKETS: Readonly<Record<number, string>> = { 1: 'group', 2: 'group 0', 16: 'run', 17: 'line index' };
const KEY_TREE = 0x22;

export function censusOf(disk: MemoryDisk): Census {
  const counts = new Map([['log rows', disk.keys('log').length]]);
  for (const key of disk.keys('state'))
    for (const kind of kindsOf(disk, key)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return counts;
}

function kindsOf(disk: MemoryDisk, key: Uint8Array): string[] {
  const table = TABLES[key[0] ?? 0];
  const place = table ? undefined : decodeRowKey(key);
  if (place === undefined) return [table || `table ${key[0]}`];
  const space = place.bucket.charCodeAt(0);
  if (space !== KEY_TREE)
    return [`${BUCKETS[space] ?? `bucket ${space}`}: rows ${JSON.stringify(place.row[0])}`];
  const node = pb.KeyNodeRow.decode(verifyChecksum(key, disk.stored('state', key)!)!);
  return ['key tree: nodes', ...(node.level === 0 ? entriesOf(node) : [])];
}

function entriesOf({ lengths, text, sweepMs, revisions }: pb.KeyNodeRow): string[] {
  const kinds: string[] = [];
  for (let at = 0, start = 0; 2 * at < lengths.length; at += 1) {
    const key = Buffer.from(text).toString('latin1', start, start + lengths[2 * at]!);
    start += lengths[2 * at]! + lengths[2 * at + 1]!;
    if (sweepMs[at]) kinds.push(revisions[at] ? 'keys: tombstones' : 'keys: request records');
    else kinds.push(`keys: ${/^(railkv\/)?[\w-]*/.exec(key)?.[0]}`);
  }
  return kinds;
}
