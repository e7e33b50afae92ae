/**
 * The bases of a backup. A base is the files of a snapshot, joined and cut into pieces, so that it needs no local disk. Its groups are saved
 * at different times, and only the replay of the logs makes them consistent. Its manifest is written last.
 */
import type { RailkvClient } from '../../../client/index.js';
import type { pb } from '../../../proto/index.js';
import { decodeFrames } from '../../../store/snapshot/snapshot-file.js';
import { encodeGroupFile } from '../group-file.js';
import type { Positions } from '../log/log-tail.js';
import type { Manifest, SavedGroup } from '../manifest.js';
import { saveGroups } from '../save-groups.js';
import { asFault, type BackupStore, numbered, OBJECT_BYTES, type Retry } from './backup-store.js';
import { UnreadableObject } from './encryption.js';
import type { Point } from './segments.js';

const BASE_FOLDER = 'base/';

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
  readonly manifest: Omit<Manifest, 'groups'> & { readonly groups: readonly PlacedFile[] };
}

export const baseFolder = (number: number): string => `${BASE_FOLDER}${numbered(number)}/`;
const manifestName = (number: number): string => `${baseFolder(number)}manifest`;
export const pieceName = (number: number, piece: number): string => baseFolder(number) + numbered(piece);

/** Saves every group at or after its position. */
export async function writePieces(
  store: BackupStore,
  client: RailkvClient,
  number: number,
  positions: Positions,
  retry: Retry,
): Promise<Pick<Base, 'pieces' | 'pieceBytes'> & { groups: PlacedFile[] }> {
  const offsets = new Map<number, number>();
  let parts: Uint8Array[] = [];
  let [bytes, pieces] = [0, 0];
  const flush = async (): Promise<void> => {
    const joined = Buffer.concat(parts);
    await store.create(pieceName(number, pieces), joined.subarray(0, OBJECT_BYTES), retry);
    parts = [joined.subarray(OBJECT_BYTES)];
    pieces += 1;
  };
  const put = async (part: Uint8Array): Promise<void> => {
    parts.push(part);
    bytes += part.length;
    while (bytes > (pieces + 1) * OBJECT_BYTES) await flush();
  };
  const quiet = { progress: () => ({ update() {}, stop() {} }) };
  const saved = await saveGroups(quiet, client, positions, (group, chunks, seen) => {
    offsets.set(group, bytes);
    return encodeGroupFile(group, chunks, put, seen);
  });
  await flush();
  const groups = saved.map((each) => ({ ...each, offset: offsets.get(each.group)! }));
  return { pieces, pieceBytes: OBJECT_BYTES, groups };
}

export const writeBaseManifest = (store: BackupStore, base: Base, retry: Retry): Promise<void> =>
  store.create(manifestName(base.number), Buffer.from(JSON.stringify(base)), retry);

export interface Bases {
  /** Oldest first. */
  readonly complete: readonly Base[];
  /** The numbers of the bases that have no manifest. */
  readonly unfinished: readonly number[];
  readonly unreadable: ReadonlyMap<number, UnreadableObject>;
  /** The highest number of any base, or 0. */
  readonly lastNumber: number;
}

export async function readBases(store: BackupStore): Promise<Bases> {
  const [complete, unfinished, unreadable] = [
    [] as Base[],
    [] as number[],
    new Map<number, UnreadableObject>(),
  ];
  let lastNumber = 0;
  const numbers: number[] = [];
  for await (const number of store.numbers(BASE_FOLDER)) numbers.push(number);
  for (const number of numbers.sort((a, b) => a - b)) {
    const manifest = await store.find(manifestName(number)).catch(asFault);
    if (manifest === undefined) unfinished.push(number);
    else if (manifest instanceof UnreadableObject) unreadable.set(number, manifest);
    else complete.push(JSON.parse(manifest.toString()) as Base);
    lastNumber = number;
  }
  return { complete, unfinished, unreadable, lastNumber };
}

/** Returns a function that reads the chunks of one group. Consecutive groups share a download. */
export function chunkReader(
  store: BackupStore,
  { number, pieceBytes, manifest }: Base,
): (group: number) => AsyncIterable<pb.SnapshotChunk> {
  const files = new Map(manifest.groups.map((file) => [file.group, file]));
  let kept: { readonly piece: number; readonly bytes: Promise<Buffer> } | undefined;
  async function* bytesOf({ offset, bytes }: PlacedFile): AsyncGenerator<Uint8Array> {
    for (let piece = Math.floor(offset / pieceBytes); piece * pieceBytes < offset + bytes; piece += 1) {
      if (kept?.piece !== piece) kept = { piece, bytes: store.read(pieceName(number, piece)) };
      const start = offset - piece * pieceBytes;
      yield (await kept.bytes).subarray(Math.max(0, start), start + bytes);
    }
  }
  return (group) =>
    decodeFrames(`group ${group} of ${store.pathOf(baseFolder(number))}`, bytesOf(files.get(group)!));
}

/** The manifest is deleted first, so that an interruption leaves no base that seems complete. @returns the number of pieces */
export async function deleteBase(store: BackupStore, number: number): Promise<number> {
  await store.target.delete([store.pathOf(manifestName(number))]);
  return await store.deleteBelow(baseFolder(number), Infinity);
}
