/**
 * The interface of the ordered key-value engine under a node's two databases. Two implementations pass one conformance suite:
 * LevelDB (`level/level-engine.ts`), and an in-memory engine that simulates crashes (`memory-engine.ts`).
 *
 * Asynchronous methods work on batches, to avoid one promise for each row. A failed write must end the process: see `Fatal`.
 */

export type Op =
  | { readonly type: 'put'; readonly key: Uint8Array; readonly value: Uint8Array }
  | { readonly type: 'del'; readonly key: Uint8Array };

/** A half-open key range in byte order. A missing bound means that the range is unbounded on that side. */
export interface Range {
  readonly gte?: Uint8Array;
  readonly lt?: Uint8Array;
}

export type BoundedRange = Required<Range>;

export interface Pair {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** A point-in-time view that later writes do not affect. */
export interface EngineSnapshot {
  /**
   * Returns up to `limit` pairs and about `bytesMax` bytes from the start of the range. The result is empty only if the range has
   * no keys.
   */
  scan(range: Range, limit: number, bytesMax: number): Promise<Pair[]>;
  /** Like `scan`, but returns only the keys. */
  keys(range: Range, limit: number): Promise<Uint8Array[]>;
  getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]>;
  close(): Promise<void>;
}

export interface SnapshotOptions {
  /**
   * The caller concludes nothing from a missing key until `close` has succeeded. A file that cannot be opened may then be reported by
   * `close` instead of by the read, which is much cheaper.
   */
  readonly provisional?: boolean;
}

export interface Engine {
  /**
   * Applies the operations atomically and in order. With `sync: true` it resolves only once they are durable. The option has no
   * default, because a power cut can lose an unsynced write while keeping later ones.
   */
  write(ops: readonly Op[], options: { readonly sync: boolean }): Promise<void>;
  /** Reads one value and blocks the thread meanwhile. State transitions use it, because they cannot wait for a promise. */
  getSync(key: Uint8Array): Uint8Array | undefined;
  getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]>;
  scan(range: Range, limit: number, bytesMax: number): Promise<Pair[]>;
  /** Deletes a whole range. It is idempotent but not atomic. */
  clear(range: Range): Promise<void>;
  snapshot(options?: SnapshotOptions): EngineSnapshot;
  /** The approximate bytes that the range takes on disk. Deleted rows count, and rows that are only in the write buffer do not. */
  sizeOf(range: BoundedRange): Promise<number>;
  /** Frees the disk space of deleted rows in the range. Reads and writes continue meanwhile. */
  compact(range: BoundedRange): Promise<void>;
  /**
   * Verifies the database's files, and describes the first corrupt one. A compaction that reads such a file fails every later write.
   * @param verifiedWithinMs a file is skipped if it has passed this recently
   */
  corruptFile(verifiedWithinMs: number): Promise<string | undefined>;
  close(): Promise<void>;
}

/** A small file outside LevelDB, such as the identity file. Every write to it is synced. */
export interface SyncedFile {
  /** @returns undefined if the file ends before `offset + length` */
  read(offset: number, length: number): Promise<Uint8Array | undefined>;
  /** Returns once the bytes are durable. */
  write(offset: number, bytes: Uint8Array): Promise<void>;
  close(): Promise<void>;
}

/** A small file that holds no data, and whose syncs show how fast the disk is. */
export interface DiskProbe {
  sync(): Promise<void>;
  close(): Promise<void>;
}

/** A node's data directory. */
export interface Disk {
  /** Opens a database. @throws StoreError NOT_FOUND unless it exists or `create` is true. */
  openEngine(name: 'log' | 'state', options: { readonly create: boolean }): Promise<Engine>;
  openFile(name: string, options: { readonly create: boolean }): Promise<SyncedFile>;
  exists(): Promise<boolean>;
  /**
   * Checks whether an open file or database was deleted, moved or replaced, or its file system vanished or became read-only.
   * @returns a message with the fault and the next step, or undefined if all is well
   */
  lost(): Promise<string | undefined>;
  /** Bytes free for this directory, or undefined when that cannot be known. */
  freeBytes(): Promise<number | undefined>;
  /** The size of the directory's file system, or undefined if it is unknown. */
  totalBytes(): Promise<number | undefined>;
  /**
   * An estimate of the free space that opening the databases and their first compaction take. A disk whose databases need none
   * does not implement it.
   */
  startBytes?(): Promise<number>;
  removeFile(name: string): Promise<void>;
  /** A disk that takes no time does not implement it. */
  openProbe?(): Promise<DiskProbe>;
  /**
   * Verifies a database's files without opening it, and returns one message for each corrupt file. It reads every byte, so only
   * audits use it. A disk without real files does not implement it.
   * @throws StoreError LOCKED instead of reporting the files of an open database, because they may be incomplete
   */
  damagedFiles?(name: 'log' | 'state'): Promise<string[]>;
}
