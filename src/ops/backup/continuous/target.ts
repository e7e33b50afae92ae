/** The storage of a continuous backup. Objects are created and deleted, but never changed. */
import { describe } from '../../../env/describe.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { CommandFailed } from '../../../text/command-failed.js';

/** Names are paths with slashes. After any error, a change may or may not have happened. */
export interface Target {
  /** The place, for messages. */
  readonly name: string;
  /** Stores a whole object durably. Returns false, and changes nothing, if the name exists. */
  create(name: string, bytes: Uint8Array): Promise<boolean>;
  get(name: string): Promise<Buffer | undefined>;
  /**
   * Lists the objects and folders directly in a folder, without the folder's path. Names of equal length are in order.
   * @param folder Empty, or a path that ends with a slash, as the listed folders do.
   * @param after Lists only the objects that sort after this name.
   */
  list(folder: string, after?: string): AsyncIterable<string>;
  /** Deleting an absent object is not an error. */
  delete(name: string): Promise<void>;
  close(): void;
}

export const unusable = (target: Pick<Target, 'name'>, why: unknown): CommandFailed =>
  why instanceof CommandFailed
    ? why
    : new CommandFailed(
        'BACKUP_TARGET_UNUSABLE',
        `the backup target ${target.name} cannot be used: ${describe(why)}`,
        {
          exitCode: EXIT.unavailable,
          next: 'check backup.to, its permissions and its free space; for S3 also the bucket, endpoint, region and credentialsFrom',
        },
      );

/**
 * Tries every operation. Some S3-compatible servers overwrite an object despite `If-None-Match`, which would let two processes destroy
 * each other's backup.
 * @param name A name that no other process uses.
 * @throws CommandFailed BACKUP_TARGET_UNUSABLE
 */
export async function testTarget(target: Target, name: string): Promise<void> {
  await target.create(name, Buffer.from('first'));
  const overwrites = await target.create(name, Buffer.from('second'));
  const kept = await target.get(name);
  let isListed = false;
  for await (const each of target.list('')) isListed ||= each === name;
  await target.delete(name);
  if (overwrites || kept?.toString() !== 'first')
    throw unusable(target, 'it overwrites existing objects, so use a server that supports If-None-Match');
  if (!isListed) throw unusable(target, 'it does not list a new object');
}
