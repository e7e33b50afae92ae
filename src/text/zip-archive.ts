/** Lists a zip archive, and streams its files. An entry cannot unpack to more than its listed size, because yauzl checks that. */
import { readFile } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { type Entry, fromBufferPromise, openPromise, type ZipFile } from 'yauzl';
import { describe } from '../env/describe.js';
import { FILE_LIMITS, statedLimit } from './file-limits.js';

/** The archive cannot be read. The message has only the cause, because the next step depends on the kind of file. */
export class ZipError extends Error {
  override readonly name = 'ZipError';
}

/** The record that ends a zip archive. Its last two bytes give the length of a comment that follows it. */
const END_RECORD = { signature: 'PK\x05\x06', bytes: 22 };

export class ZipArchive {
  private constructor(
    private readonly file: ZipFile,
    /** The files by their paths. */
    readonly entries: ReadonlyMap<string, Entry>,
  ) {}

  /** @param source The path or the content of the archive. @throws ZipError */
  static async open(source: string | Buffer): Promise<ZipArchive> {
    let file: ZipFile | undefined;
    try {
      file = await openZipFile(source);
      return new ZipArchive(file, await entriesOf(file));
    } catch (cause) {
      file?.close();
      throw new ZipError(describe(cause), { cause });
    }
  }

  /** Streams a file and checks its CRC, because a corrupt archive could unpack to a valid but wrong table. @throws ZipError */
  async *read(entry: Entry): AsyncGenerator<Buffer> {
    let sum = 0;
    try {
      for await (const chunk of (await this.file.openReadStreamPromise(entry)) as AsyncIterable<Buffer>) {
        sum = crc32(chunk, sum);
        yield chunk;
      }
    } catch (cause) {
      throw new ZipError(`${entry.fileName} cannot be unpacked: ${describe(cause)}`, { cause });
    }
    if (sum !== entry.crc32) throw new ZipError(`${entry.fileName} is corrupt`);
  }

  close(): void {
    this.file.close();
  }
}

/** Bytes after the end of the archive are ignored, as unzip does, because some download servers append an HTML page. */
async function openZipFile(source: string | Buffer): Promise<ZipFile> {
  const options = { lazyEntries: true, autoClose: false };
  try {
    return await (typeof source === 'string'
      ? openPromise(source, options)
      : fromBufferPromise(source, options));
  } catch (error) {
    if (!describe(error).startsWith('Invalid comment length')) throw error;
    const bytes = typeof source === 'string' ? await readFile(source) : Buffer.from(source);
    const commentAt = bytes.lastIndexOf(END_RECORD.signature, -END_RECORD.bytes) + END_RECORD.bytes;
    bytes.writeUInt16LE(0, commentAt - 2);
    return await fromBufferPromise(bytes.subarray(0, commentAt), options);
  }
}

async function entriesOf(file: ZipFile): Promise<Map<string, Entry>> {
  if (file.entryCount > FILE_LIMITS.zipEntries.max) throw new Error(statedLimit(FILE_LIMITS.zipEntries));
  const entries = new Map<string, Entry>();
  for await (const entry of file.eachEntry()) {
    const { fileName, crc32: sum } = entry;
    if ((entries.get(fileName)?.crc32 ?? sum) !== sum)
      throw new Error(`it has two different files named ${fileName}: create the archive again`);
    if (!fileName.endsWith('/')) entries.set(fileName, entry);
  }
  return entries;
}
