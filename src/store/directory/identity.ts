/**
 * The identity file, which names the cluster and node that own a data directory. Only `init` and joins create it.
 *
 * The file also holds the directory's recent boots, which peers compare with their own records (boot-record.ts) in order to reject
 * a node that was reverted to an old disk image.
 */
import { die } from '../../env/end-process.js';
import type { Env } from '../../env/env.js';
import { DIRECTORY_FORMAT, directoryFormatOf, FLOOR_LEVEL } from '../../proto/versions.js';
import type { Disk } from '../engine.js';
import { SlotFile } from '../log/slot-file.js';
import { StoreError } from '../store-error.js';

export const IDENTITY_FILE = 'identity';

export interface NodeIdentity {
  readonly cluster: string;
  readonly node: string;
  /** The format version of the directory. */
  readonly format: number;
  /** The number of starts so far. It is 0 if the directory was never opened. */
  readonly incarnation: number;
  /** The random boot ids of the most recent starts, newest first. */
  readonly bootIds: readonly number[];
  /** For each of those starts, the number of the log's last batch at that time. */
  readonly starts: readonly number[];
}

/** How many boot ids are kept. */
const BOOT_IDS_MAX = 64;

/** The identity as it is stored and printed. The key of the boot ids is `lives`. */
export const identityJson = ({ bootIds, starts, ...rest }: NodeIdentity) => ({
  ...rest,
  lives: bootIds,
  starts,
});

/** The identity is stored as JSON, so that a person and an older binary can read it. */
const encode = (identity: NodeIdentity): Uint8Array =>
  Buffer.from(JSON.stringify(identityJson(identity)), 'utf8');

function decode(payload: Uint8Array): NodeIdentity {
  const read: unknown = JSON.parse(Buffer.from(payload).toString('utf8'));
  if (typeof read !== 'object' || read === null) throw unreadable();
  const { cluster, node, format, incarnation, lives, starts } = read as Record<string, unknown>;
  if (typeof cluster !== 'string' || typeof node !== 'string') throw unreadable();
  if (typeof format !== 'number' || typeof incarnation !== 'number') throw unreadable();
  return { cluster, node, format, incarnation, bootIds: numbersOf(lives), starts: numbersOf(starts) };
}

/** An older binary drops the lists that it does not know when it rewrites the file, so a list may be missing. */
const numbersOf = (list: unknown): number[] =>
  Array.isArray(list) ? list.filter((each) => typeof each === 'number') : [];

const unreadable = (cause?: unknown): StoreError =>
  new StoreError(
    'DAMAGED',
    'the identity file cannot be read, so the node must not take part in Raft elections again. Remove the node from the cluster and let it join ' +
      'as a new one with an empty directory',
    { cause },
  );

export async function createIdentity(disk: Disk, cluster: string, node: string): Promise<void> {
  const payload = encode({
    cluster,
    node,
    format: directoryFormatOf(FLOOR_LEVEL),
    incarnation: 0,
    bootIds: [],
    starts: [],
  });
  const file = await SlotFile.create(disk, IDENTITY_FILE, payload);
  await file.close();
}

/** @throws StoreError NOT_FOUND, DAMAGED, NEWER_FORMAT */
export async function readIdentity(disk: Disk): Promise<{ identity: NodeIdentity; file: SlotFile }> {
  let file: SlotFile;
  try {
    file = await SlotFile.open(disk, IDENTITY_FILE);
  } catch (error) {
    if (error instanceof StoreError && error.code === 'DAMAGED') throw unreadable(error);
    if (!(error instanceof StoreError) || error.code !== 'NOT_FOUND') throw error;
    throw new StoreError(
      'NOT_FOUND',
      'there is no store in this directory. If it is new, `init` or a join makes one; if it vanished, remove the node from ' +
        'the cluster and let it join as a new one',
      { cause: error },
    );
  }
  const identity = decode(file.payload);
  if (identity.format > DIRECTORY_FORMAT) {
    await file.close();
    throw new StoreError(
      'NEWER_FORMAT',
      `this directory has format ${identity.format}, but this binary supports only up to ${DIRECTORY_FORMAT}: run the newer binary again`,
    );
  }
  return { identity, file };
}

/** @throws StoreError WRONG_CLUSTER, WRONG_NODE */
export function checkIdentity(
  identity: NodeIdentity,
  expected: { readonly cluster: string; readonly node: string },
): void {
  if (identity.cluster !== expected.cluster)
    throw new StoreError(
      'WRONG_CLUSTER',
      `this directory belongs to cluster ${identity.cluster}, not ${expected.cluster}: check the data directory in the configuration`,
    );
  if (identity.node !== expected.node)
    throw new StoreError(
      'WRONG_NODE',
      `this directory belongs to node ${identity.node}, not ${expected.node}: check the data directory in the configuration`,
    );
}

/**
 * Increments the start counter, records the boot id, and makes the releases before the floor refuse the directory.
 * Await it before this process writes anything else.
 * @param bootId the new boot id: a random number above 0
 * @param batch the number of the log's last batch, at which the previous boot ended
 */
export async function raiseIncarnation(
  file: SlotFile,
  identity: NodeIdentity,
  bootId: number,
  batch: number,
): Promise<NodeIdentity> {
  const bootIds = [bootId, ...identity.bootIds].slice(0, BOOT_IDS_MAX);
  const starts = [batch, ...identity.starts].slice(0, BOOT_IDS_MAX);
  const format = Math.max(identity.format, directoryFormatOf(FLOOR_LEVEL));
  const raised = { ...identity, format, incarnation: identity.incarnation + 1, bootIds, starts };
  await file.write(encode(raised));
  return raised;
}

/** The identity file of an open directory. */
export class OpenIdentity {
  #raising: Promise<void> = Promise.resolve();

  constructor(
    private readonly file: SlotFile,
    public current: NodeIdentity,
    private readonly env: Env,
  ) {}

  /**
   * Raises the directory's format version. Await the call before writing any data that an older binary would mistake for
   * corruption. The format is raised only when such data is first written, so that an upgrade can be rolled back until then.
   */
  raiseFormat(format: number): Promise<void> {
    this.#raising = this.#raising.then(() => this.#write(format));
    return this.#raising;
  }

  async #write(format: number): Promise<void> {
    if (this.current.format >= format) return;
    const raised = { ...this.current, format };
    try {
      await this.file.write(encode(raised));
    } catch (error) {
      return die(this.env, 'the identity file could not be written', error);
    }
    this.current = raised;
  }

  async close(): Promise<void> {
    await this.#raising;
    await this.file.close();
  }
}
