import { expect, it } from 'vitest';
import { seededRandom } from '../../../env/seeded-random.js';
import { pb } from '../../../proto/index.js';
import { encodeSegment, readLogs, segmentName } from './segments.js';
import { MemoryTarget, seededStore } from './testing/memory-target.js';

it('the logs of many small segments keep little more memory than their own size', async () => {
  const store = seededStore(new MemoryTarget(), 'cluster', seededRandom(1));
  const [segments, data] = [100, new Uint8Array(300)];
  for (let number = 1; number <= segments; number += 1) {
    const header = { number, series: number, previous: '', writtenMs: 0, keyframe: number, positions: [] };
    const log = pb.GroupLog.encode({ group: 1, entries: [{ index: number, data }] }).finish();
    await store.create(segmentName(number), encodeSegment(header, [log]), (attempt) => attempt());
  }
  const logs = await Array.fromAsync(readLogs(store, 1, segments));
  expect(logs).toHaveLength(segments);
  const kept = new Set(logs.map(({ entries }) => entries[0]!.data.buffer));
  expect(kept.values().reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThan(
    2 * segments * data.length,
  );
});
