/** Wraps a Disk to time its synced writes. Their latency is the first thing to check when sales become slow. */

import type { Disk, Engine, SyncedFile } from '../../store/engine.js';
import { forwardingTo } from '../../store/forwarding-engine.js';

/** @param elapsedMs The time from the call until the bytes were durable. */
export type WriteMeasured = (database: string, rows: number, elapsedMs: number) => void;

export function measuredDisk(disk: Disk, nowMs: () => number, measured: WriteMeasured): Disk {
  return {
    openEngine: async (name, options) =>
      measuredEngine(await disk.openEngine(name, options), name, nowMs, measured),
    openFile: (name, options): Promise<SyncedFile> => disk.openFile(name, options),
    ...(disk.openProbe && { openProbe: disk.openProbe.bind(disk) }),
    exists: () => disk.exists(),
    lost: () => disk.lost(),
    freeBytes: () => disk.freeBytes(),
    totalBytes: () => disk.totalBytes(),
    removeFile: (name) => disk.removeFile(name),
  };
}

function measuredEngine(engine: Engine, name: string, nowMs: () => number, measured: WriteMeasured): Engine {
  return {
    ...forwardingTo(engine),
    async write(ops, options) {
      const startedMs = nowMs();
      await engine.write(ops, options);
      if (options.sync) measured(name, ops.length, nowMs() - startedMs);
    },
  };
}
