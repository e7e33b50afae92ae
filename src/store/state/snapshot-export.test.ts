import { expect, it, onTestFinished, vi } from 'vitest';
import type { pb } from '../../proto/index.js';
import type { Engine } from '../engine.js';
import { StoreError } from '../store-error.js';
import { sender } from '../testing/rows.js';

it.each([false, true])(
  'reports a skipped table, and neither a footer nor corruption (rows are missing: %s)',
  async (losesRows) => {
    const state = await sender(5);
    const { engine } = (state as unknown as { parts: { engine: Engine } }).parts;
    const view = engine.snapshot();
    onTestFinished(() => view.close());
    const snapshot = vi.spyOn(engine, 'snapshot').mockReturnValue({
      ...view,
      scan: async (range, limit, bytesMax) =>
        (await view.scan(range, limit, bytesMax)).slice(losesRows ? -1 : 0),
      close: () => Promise.reject(new StoreError('UNUSABLE', 'too many open files')),
    });
    const chunks: pb.SnapshotChunk.$Properties[] = [];
    await expect(async () => {
      for await (const chunk of state.exportSnapshot()) chunks.push(chunk);
    }).rejects.toMatchObject({ code: 'UNUSABLE' });
    expect(chunks.filter(({ footer }) => footer)).toEqual([]);
    expect(snapshot).toHaveBeenCalledWith({ provisional: true });
  },
);
