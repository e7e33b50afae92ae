/**
 * The bases of a backup. A base is the files of a snapshot, joined and cut into pieces, so that it needs no local disk. Its groups are saved
 * at different times, and only the replay of the logs makes them consistent. Its manifest is written last.
 */
import type { RailkvClient } from '../../../client/index.js';
import { inParallel } from '../../../env/in-parallel.js';
import type { pb } from '../../../proto/index.js';
import { decodeFrames } from '../../../store/snapshot/snapshot-file.js';
import { encodeGroupFile } from '../group-file.js';
import type { Positions } from '../log/log-tail.js';
import type { Manifest, SavedGroup } from '../manifest.js';
import { saveGroups } from '../save-groups.js';
import {
  asFault,
  type BackupStore,
  CONCURRENCY,
  numbered,
  OBJECT_BYTES,
  type Retry,
  started,
} from './backup-store.js';
import { UnreadableObject } from './encryption.js';
import type { Point } from './segments.js';

export const BASE_FOLDER = 'base/';
/** Fewer pieces are uploaded than downloaded at a time, because the segments share the link. */
const [UPLOADS, DOWNLOADS] = [4, 8];

/** A group's file, with its place in the joined bytes. A group that was saved twice leaves unused bytes. */
type PlacedFile = SavedGroup & { readonly offset: number };

export interface Base {
  /** The number of the keyframe after which the base began. No earlier segment is needed. */
  readonly number: number;
  readonly series: number;
  readonly beganMs: number;
  /** The first point at or after all its indexes. The base serves this point and the later ones of its series. */
  readonly first: Point;
  readonly pieces: number;
  readonly pieceBytes: number;
  /** The stored size of each piece. Absent if version 0.5 wrote the base. */
  readonly sizes?: readonly number[];
  /** The objects that were known to be damaged when the base was saved. They cause no further base. */
  readonly knownFaults?: readonly string[];
  /** True if an operator requested the base, which acknowledges those faults. */
  readonly isRequested?: boolean;
  readonly manifest: Omit<Manifest, 'groups'> & { readonly groups: readonly PlacedFile[] };
}

export const baseFolder = (number: number): string => `${BASE_FOLDER}${numbered(number)}/`;
export const manifestName = (number: number): string => `${baseFolder(number)}manifest`;
export const pieceName = (number: number, piece: number): string => baseFolder(number) + numbered(piece);

/** Saves every group at or after its position. */
export async function writePieces(
  store: BackupStore,
  client: RailkvClient,
  number: number,
  positions: Positions,
  retry: Retry,
  isUrgent: () => boolean,
): Promise<Pick<Base, 'pieces' | 'pieceBytes' | 'sizes'> & { groups: PlacedFile[] }> {
  const offsets = new Map<number, number>();
  let parts: Uint8Array[] = [];
  let bytes = 0;
  const uploads: Promise<number>[] = [];
  const flush = async (): Promise<void> => {
    await uploads.at(-UPLOADS);
    const joined = Buffer.concat(parts);
    uploads.push(
      started(store.create(pieceName(number, uploads.length), joined.subarray(0, OBJECT_BYTES), retry)),
    );
    parts = [joined.subarray(OBJECT_BYTES)];
  };
  const put = async (part: Uint8Array): Promise<void> => {
    parts.push(part);
    bytes += part.length;
    while (bytes > (uploads.length + 1) * OBJECT_BYTES) await flush();
  };
  const quiet = { progress: () => ({ update() {}, stop() {} }) };
  try {
    const saved = await saveGroups(
      quiet,
      client,
      positions,
      (group, chunks, seen) => {
        offsets.set(group, bytes);
        return encodeGroupFile(group, chunks, put, seen);
      },
      isUrgent,
    );
    await flush();
    const groups = saved.map((each) => ({ ...each, offset: offsets.get(each.group)! }));
    return { pieces: uploads.length, pieceBytes: OBJECT_BYTES, sizes: await Promise.all(uploads), groups };
  } finally {
    await Promise.allSettled(uploads);
  }
}

/** @throws UnreadableObject if a piece has been lost since its upload */
export async function writeBaseManifest(store: BackupStore, base: Base, retry: Retry): Promise<void> {
  const [fault] = await retry(() => faultsOfPieces(store, base));
  if (fault !== undefined) throw fault;
  await store.create(manifestName(base.number), Buffer.from(JSON.stringify(base)), retry);
}

export const hasManifest = async (store: BackupStore, number: number): Promise<boolean> =>
  (await store.find(manifestName(number)).catch(asFault)) !== undefined;

/** Every list has the oldest first. */
export interface Bases {
  /** The bases whose pieces are all listed with the right size. */
  readonly bases: readonly Base[];
  /** The bases whose manifest is readable. */
  readonly manifests: readonly Base[];
  /** The numbers of the bases with a manifest, and of those without. */
  readonly finished: readonly number[];
  readonly unfinished: readonly number[];
  /** The faults of manifests and pieces. */
  readonly faults: readonly UnreadableObject[];
}

export async function readBases(store: BackupStore, from: number): Promise<Bases> {
  const numbers = (await store.numbers(BASE_FOLDER)).filter((number) => number >= from);
  const found = new Map<number, { base?: Base; faults: UnreadableObject[] }>();
  await inParallel(numbers, CONCURRENCY, async (number) => {
    const manifest = await store.find(manifestName(number)).catch(asFault);
    if (manifest instanceof UnreadableObject) found.set(number, { faults: [manifest] });
    else if (manifest !== undefined) {
      const base = JSON.parse(manifest.plain.toString()) as Base;
      found.set(number, { base, faults: await faultsOfPieces(store, base) });
    }
  });
  const sorted = numbers.flatMap((number) => found.get(number) ?? []);
  return {
    bases: sorted.flatMap(({ base, faults }) => (base && faults.length === 0 ? base : [])),
    manifests: sorted.flatMap(({ base }) => base ?? []),
    finished: numbers.filter((number) => found.has(number)),
    unfinished: numbers.filter((number) => !found.has(number)),
    faults: sorted.flatMap(({ faults }) => faults),
  };
}

/** Compares a listing with the manifest. A piece that differs is read, because a listing may be out of date. */
async function faultsOfPieces(store: BackupStore, base: Base): Promise<UnreadableObject[]> {
  const suspects = new Set(piecesOf(base));
  for await (const { number, bytes } of store.list(baseFolder(base.number)))
    if (bytes > 0 && bytes === (base.sizes?.[number] ?? bytes)) suspects.delete(number);
  return await readPieces(store, base, undefined, [...suspects]);
}

const piecesOf = ({ pieces }: Base): number[] => Array.from({ length: pieces }, (_, piece) => piece);

/** Decrypts pieces, and returns their faults in order. */
export async function readPieces(
  store: BackupStore,
  base: Base,
  onRead?: () => void,
  pieces = piecesOf(base),
): Promise<UnreadableObject[]> {
  const faults = new Map<number, UnreadableObject>();
  await inParallel(pieces, DOWNLOADS, async (piece) => {
    await store
      .read(pieceName(base.number, piece))
      .catch((error: unknown) => faults.set(piece, asFault(error)));
    onRead?.();
  });
  return pieces.flatMap((piece) => faults.get(piece) ?? []);
}

/** Returns a function that reads the chunks of one group. It downloads ahead, so read the groups in the order of their files. */
export function chunkReader(
  store: BackupStore,
  { number, pieces, pieceBytes, manifest }: Base,
): (group: number) => AsyncIterable<pb.SnapshotChunk> {
  const files = new Map(manifest.groups.map((file) => [file.group, file]));
  const ahead = new Map<number, Promise<Buffer>>();
  const download = (piece: number): Promise<Buffer> => {
    for (const each of ahead.keys()) if (each < piece) ahead.delete(each);
    for (let each = piece; each < Math.min(pieces, piece + DOWNLOADS); each += 1)
      if (!ahead.has(each)) ahead.set(each, started(store.read(pieceName(number, each))));
    return ahead.get(piece)!;
  };
  async function* bytesOf({ offset, bytes }: PlacedFile): AsyncGenerator<Uint8Array> {
    for (let piece = Math.floor(offset / pieceBytes); piece * pieceBytes < offset + bytes; piece += 1) {
      const start = offset - piece * pieceBytes;
      yield (await download(piece)).subarray(Math.max(0, start), start + bytes);
    }
  }
  return (group) =>
    decodeFrames(`group ${group} of ${store.pathOf(baseFolder(number))}`, bytesOf(files.get(group)!));
}

/** The time of a base's expiry is stored like a piece with the highest number, so that it is deleted with the pieces. */
const expiryName = (number: number): string => pieceName(number, 999_999_999_999);

/** Deletes the manifest, so that no new restore chooses the base, and keeps the pieces for a restore that is reading them. */
export async function expireBase(store: BackupStore, number: number, nowMs: number): Promise<void> {
  await store.target.delete([store.pathOf(expiryName(number))]); // An interrupted attempt may have left it.
  await store.create(expiryName(number), Buffer.from(String(nowMs)), (attempt) => attempt());
  await store.target.delete([store.pathOf(manifestName(number))]);
}

/** Returns when a base without a manifest expired, or undefined if it was never finished. */
export async function expiryOf(store: BackupStore, number: number): Promise<number | undefined> {
  const stored = await store.find(expiryName(number)).catch(asFault);
  return stored instanceof UnreadableObject ? 0 : stored && Number(stored.plain.toString());
}

/** The manifest is deleted first, so that an interruption leaves no base that seems complete. @returns the number of pieces */
export async function deleteBase(store: BackupStore, number: number): Promise<number> {
  await store.target.delete([store.pathOf(manifestName(number))]);
  return await store.deleteBelow(baseFolder(number), Infinity);
}

/** Omits each base with an earlier time than a base before it, because the clock was behind. Times after `nowMs` are wrong themselves. */
export function withoutBackdated(bases: readonly Base[], nowMs: number): Base[] {
  let latestMs = -Infinity;
  return bases.filter(({ first: { endedMs } }) => {
    if (endedMs <= nowMs) latestMs = Math.max(latestMs, endedMs);
    return endedMs >= latestMs;
  });
}
