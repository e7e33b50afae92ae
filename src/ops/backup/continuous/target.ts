/** The storage of a continuous backup. Objects are created and deleted, but never changed. */
import { describe } from '../../../env/describe.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { CommandFailed } from '../../../text/command-failed.js';

export const DELETES_MAX = 1_000;
/** The test of a target is repeated, because the first write to a server that has just started can be slow enough to count as a stall. */
const TEST_ATTEMPTS = 3;

export interface Listed {
  readonly name: string;
  /** 0 for a folder. */
  readonly bytes: number;
}

/** Names are paths with slashes. After any error, a change may or may not have happened. */
export interface Target {
  /** The place, for messages. */
  readonly name: string;
  /** Stores a whole object durably. Returns false, and changes nothing, if the name exists. */
  create(name: string, bytes: Uint8Array): Promise<boolean>;
  get(name: string): Promise<Buffer | undefined>;
  /**
   * Lists the objects and folders directly in a folder, without the folder's path. The listing is streamed, in any order.
   * @param folder Empty, or a path that ends with a slash, as the listed folders do.
   * @param after Lists only the objects that sort after this name.
   */
  list(folder: string, after?: string): AsyncIterable<Listed>;
  /** Deletes up to DELETES_MAX objects, in any order. An absent object is not an error. */
  delete(names: readonly string[]): Promise<void>;
  close(): void;
}

export class TargetUnusable extends CommandFailed {
  /** Continues the listing that this error has interrupted, if the target can do so. */
  rest: (() => AsyncIterable<Listed>) | undefined;

  /** @param isPermanent True if only an operator can remove the cause, as with wrong credentials. */
  constructor(
    target: Pick<Target, 'name'>,
    why: unknown,
    readonly isPermanent: boolean,
  ) {
    super('BACKUP_TARGET_UNUSABLE', `the backup target ${target.name} cannot be used: ${describe(why)}`, {
      exitCode: EXIT.unavailable,
      next: isPermanent
        ? 'check backup.to, its permissions and its free space; for S3 also the bucket, endpoint, region, addressing and credentialsFrom'
        : "check the target's address, its server and the network, and then run the command again",
    });
  }
}

export const unusable = (target: Pick<Target, 'name'>, why: unknown, isPermanent = false): CommandFailed =>
  why instanceof CommandFailed ? why : new TargetUnusable(target, why, isPermanent);

/**
 * Tries every operation. Some S3-compatible servers overwrite an object despite `If-None-Match`, which would let two processes destroy
 * each other's backup.
 * @param name A name that no other process uses.
 * @throws CommandFailed BACKUP_TARGET_UNUSABLE
 */
export async function testTarget(target: Target, name: string): Promise<void> {
  for (let attempt = 1; ; attempt += 1)
    try {
      return await tryOperations(target, name);
    } catch (error) {
      if (attempt === TEST_ATTEMPTS || !(error instanceof TargetUnusable) || error.isPermanent) throw error;
    }
}

async function tryOperations(target: Target, name: string): Promise<void> {
  await target.create(name, Buffer.from('first'));
  const overwrites = await target.create(name, Buffer.from('second'));
  const kept = await target.get(name);
  let isListed = false;
  // Not every S3 server can list from a given name, which a backup needs later.
  for await (const each of target.list('', name.slice(0, -1))) isListed ||= each.name === name;
  await target.delete([name]);
  if (overwrites || kept?.toString() !== 'first')
    throw unusable(
      target,
      'it overwrites existing objects, so use a server that supports If-None-Match',
      true,
    );
  if (!isListed) throw unusable(target, 'it does not list a new object', true);
}
