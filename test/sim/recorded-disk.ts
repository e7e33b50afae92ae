/** The image of a simulated disk as JSON, in which an older release's simulator hands its disks to this one. */
import type { MemoryDiskImage } from '../../src/store/memory/memory-disk.js';
import { SortedTable } from '../../src/store/memory/sorted-table.js';

/** Names with bytes, both in latin1. */
type Entries = [string, string][];

export interface RecordedDisk {
  readonly engines: [string, Entries][];
  readonly files: Entries;
}

const bytesOf = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text, 'latin1'));
const entriesOf = (all: Iterable<readonly [string, Uint8Array]>): Entries =>
  Array.from(all, ([name, bytes]) => [name, Buffer.from(bytes).toString('latin1')]);

function tableOf(rows: Entries): SortedTable<Uint8Array> {
  const table = new SortedTable<Uint8Array>();
  for (const [key, value] of rows) table.set(key, bytesOf(value));
  return table;
}

export const imageOf = ({ engines, files }: RecordedDisk): MemoryDiskImage => ({
  engines: engines.map(([name, rows]) => [name, tableOf(rows)]),
  files: files.map(([name, text]) => [name, bytesOf(text)]),
});

export const recordDisk = ({ engines, files }: MemoryDiskImage): RecordedDisk => ({
  engines: engines.map(([name, table]) => [name, entriesOf(table.entriesFrom(''))]),
  files: entriesOf(files),
});
