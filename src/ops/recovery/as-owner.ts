/**
 * Makes root act as the owner of a node's directory. LevelDB writes files whenever it opens a database, even only to read it, and
 * files owned by root would prevent the node from starting.
 */
import { readdirSync, statSync } from 'node:fs';
import { CommandFailed } from '../../text/command-failed.js';
import { shellWord } from '../../text/shell-word.js';

/**
 * If the process runs as root, switches its effective user to the owner of the directories. It stays root if the owner cannot
 * read them.
 *
 * Pass all directories that will be open at the same time. They must have one owner, because a process has only one effective
 * user and an open database keeps creating files.
 * @throws CommandFailed OWNERS_DIFFER, before anything is written
 */
export function actAsOwner(first: string, ...others: readonly string[]): void {
  if (process.getuid?.() !== 0) return;
  process.seteuid?.(0);
  const { uid, gid } = statSync(first);
  const foreign = others.find((directory) => statSync(directory).uid !== uid);
  if (foreign !== undefined)
    throw new CommandFailed('OWNERS_DIFFER', `${first} and ${foreign} belong to different users`, {
      next: `give both the same owner for this command, and change it back afterwards: chown -R --reference=${shellWord(first)} ${shellWord(foreign)}`,
    });
  if (uid === 0) return;
  process.setegid?.(gid);
  process.seteuid?.(uid);
  try {
    for (const directory of [first, ...others]) readdirSync(directory);
  } catch {
    process.seteuid?.(0);
    process.setegid?.(0);
  }
}
