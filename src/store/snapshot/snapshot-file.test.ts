import { crc32c } from 'node:zlib';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { decodeFrames, encodeFrame, SNAPSHOT_FILE_MARK } from './snapshot-file.js';

const VALUE = Buffer.alloc(100_000, 'abc');
const FILE = Buffer.concat([
  SNAPSHOT_FILE_MARK,
  encodeFrame({ header: { group: 2 } }),
  encodeFrame({ rows: [{ key: Uint8Array.of(3), value: VALUE }] }),
  encodeFrame({ footer: { rows: 1 } }),
]);

/** Every piece is followed by an empty one, which a stream may also yield. */
async function* pieces(file: Buffer, pieceBytes: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < file.length; at += pieceBytes) {
    yield await Promise.resolve(file.subarray(at, at + pieceBytes));
    yield new Uint8Array(0);
  }
}

async function valuesOf(file: Buffer, pieceBytes: number): Promise<string[]> {
  const values: string[] = [];
  for await (const { rows } of decodeFrames('file', pieces(file, pieceBytes)))
    for (const { value } of rows) values.push(Buffer.from(value ?? []).toString());
  return values;
}

afterEach(() => {
  vi.restoreAllMocks();
});

describe('reading a snapshot file', () => {
  it.each([7, 1_000, FILE.length])('decodes the same frames from pieces of %i bytes', async (pieceBytes) => {
    expect(await valuesOf(FILE, pieceBytes)).toEqual([VALUE.toString()]);
  });

  it('copies each byte once, however many pieces a frame spans', async () => {
    const concat = vi.spyOn(Buffer, 'concat');
    await valuesOf(FILE, 100);
    const copied = concat.mock.calls.flatMap(([parts]) => parts).reduce((sum, part) => sum + part.length, 0);
    expect(copied).toBeLessThanOrEqual(FILE.length);
  });

  it('reports the offset at which a truncated file ends', async () => {
    await expect(valuesOf(FILE.subarray(0, -1), 1_000)).rejects.toThrow(
      `at byte ${FILE.length - 1}: the file is truncated by at least 1 bytes`,
    );
  });

  it('reports the offset of a frame that has a valid checksum but is not a chunk', async () => {
    const frame = Buffer.from('0000000100000000ff', 'hex');
    frame.writeUInt32BE(crc32c(frame.subarray(8)), 4);
    await expect(valuesOf(Buffer.concat([SNAPSHOT_FILE_MARK, frame]), 100)).rejects.toThrow(
      'at byte 8: invalid frame content',
    );
  });

  it('reports the offset of data after the footer', async () => {
    await expect(valuesOf(Buffer.concat([FILE, Buffer.of(0)]), FILE.length)).rejects.toThrow(
      `at byte ${FILE.length}: unexpected data after the footer`,
    );
  });
});
