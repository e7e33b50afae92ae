/**
 * A file that holds one small record in two slots, which are written alternately. If a crash tears one write, the other slot is
 * intact.
 */
import { crc32c } from 'node:zlib';
import { fail } from '../../env/invariant.js';
import { readU32, readU53, writeU32, writeU53 } from '../checksum.js';
import type { Disk, SyncedFile } from '../engine.js';
import { smallBytes } from '../small-bytes.js';
import { StoreError } from '../store-error.js';

/** The file in which the log store records its latest durable batch. */
export const SLOTS_FILE = 'slots';

/** The size of a slot. It is a whole number of memory pages, so that the two slots never share a page or a disk sector. */
const SLOT_BYTES = 4096;
const MAGIC = 0x72_6b_73_31; // "rks1"
const HEADER_BYTES = 4 + 8 + 4;
const PAYLOAD_BESIDE = HEADER_BYTES + 4;

interface Slot {
  /** Incremented by each write, so the slot with the higher count is the newer one. */
  readonly count: number;
  readonly payload: Uint8Array;
}

function encodeSlot({ count, payload }: Slot, slotBytes: number): Uint8Array {
  const most = slotBytes - PAYLOAD_BESIDE;
  if (payload.length > most) fail(`a slot holds ${most} bytes, not ${payload.length}`);
  const bytes = smallBytes(slotBytes);
  writeU32(bytes, 0, MAGIC);
  writeU53(bytes, 4, count);
  writeU32(bytes, 12, payload.length);
  bytes.set(payload, HEADER_BYTES);
  writeU32(bytes, slotBytes - 4, crc32c(bytes.subarray(0, slotBytes - 4)));
  return bytes;
}

function decodeSlot(bytes: Uint8Array | undefined): Slot | undefined {
  if (bytes === undefined || readU32(bytes, 0) !== MAGIC) return undefined;
  const end = bytes.length - 4;
  if (readU32(bytes, end) !== crc32c(bytes.subarray(0, end))) return undefined;
  const length = readU32(bytes, 12);
  if (length > bytes.length - PAYLOAD_BESIDE) return undefined;
  return { count: readU53(bytes, 4), payload: bytes.slice(HEADER_BYTES, HEADER_BYTES + length) };
}

export class SlotFile {
  private constructor(
    private readonly file: SyncedFile,
    /** The slot with the newest record. The next write goes to the other one. */
    private place: 0 | 1,
    private newest: Slot,
    /** Whether each slot could be read when the file was opened. */
    readonly readable: readonly [boolean, boolean],
    private readonly slotBytes: number,
  ) {}

  static async create(
    disk: Disk,
    name: string,
    payload: Uint8Array,
    slotBytes = SLOT_BYTES,
  ): Promise<SlotFile> {
    const file = await disk.openFile(name, { create: true });
    const slots = [
      { count: 1, payload },
      { count: 2, payload },
    ] as const;
    await file.write(0, encodeSlot(slots[0], slotBytes));
    await file.write(slotBytes, encodeSlot(slots[1], slotBytes));
    return new SlotFile(file, 1, slots[1], [true, true], slotBytes);
  }

  /** @throws StoreError NOT_FOUND; DAMAGED when neither slot can be read */
  static async open(disk: Disk, name: string, slotBytes = SLOT_BYTES): Promise<SlotFile> {
    const file = await disk.openFile(name, { create: false });
    const first = decodeSlot(await file.read(0, slotBytes));
    const second = decodeSlot(await file.read(slotBytes, slotBytes));
    const newest =
      second === undefined || (first !== undefined && first.count > second.count) ? first : second;
    if (newest === undefined) {
      await file.close();
      throw new StoreError('DAMAGED', `both copies of the record in the file "${name}" are corrupt`);
    }
    const readable = [first !== undefined, second !== undefined] as const;
    return new SlotFile(file, newest === first ? 0 : 1, newest, readable, slotBytes);
  }

  get payload(): Uint8Array {
    return this.newest.payload;
  }

  get payloadBytesMax(): number {
    return this.slotBytes - PAYLOAD_BESIDE;
  }

  /** Resolves once the payload is durable. Calls must not overlap. */
  async write(payload: Uint8Array): Promise<void> {
    const slot = { count: this.newest.count + 1, payload };
    const place = this.place === 0 ? 1 : 0;
    await this.file.write(place * this.slotBytes, encodeSlot(slot, this.slotBytes));
    this.place = place;
    this.newest = slot;
  }

  close(): Promise<void> {
    return this.file.close();
  }
}
