/**
 * Determines whether a cluster is new, complete, or missing the directories of some nodes. `start` initialises only an entirely
 * new cluster, because a node whose directory vanished has voted and acknowledged sales, and must not restart empty.
 */
import { readdirSync } from 'node:fs';
import { CommandFailed } from '../../text/command-failed.js';
import { shellWord } from '../../text/shell-word.js';
import { nextId } from './next-id.js';

export interface NodePlace {
  readonly id: string;
  readonly directory: string;
}

export type DirectoryState = 'new' | 'complete';

/** True if the directory exists and has content. An unused mount point, which holds only lost+found, counts as empty. */
export function holdsAnything(directory: string): boolean {
  return entriesOf(directory).some((name) => name !== 'lost+found');
}

/** A directory that does not exist has no entries. */
export function entriesOf(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    throw error;
  }
}

/** @throws CommandFailed NODE_DIRECTORY_MISSING, with the possible remedies, if only some nodes have a directory */
export function inspectDirectories(
  nodes: readonly NodePlace[],
  exists: (directory: string) => boolean = holdsAnything,
): DirectoryState {
  const missing = nodes.filter((node) => !exists(node.directory));
  if (missing.length === nodes.length) return 'new';
  if (missing.length === 0) return 'complete';
  const present = nodes.filter((node) => !missing.includes(node));
  throw new CommandFailed(
    'NODE_DIRECTORY_MISSING',
    `${listIds(missing)} ${missing.length === 1 ? 'has' : 'have'} no directory, but ${listIds(present)} ${present.length === 1 ? 'has' : 'have'}. ` +
      'Nothing was started or created, because a node that restarts empty has lost its votes and the sales that it acknowledged.',
    {
      next: remedy(missing, present),
      metadata: {
        missing: missing.map((node) => node.id).join(','),
        directories: missing.map((node) => node.directory).join(','),
      },
    },
  );
}

function remedy(missing: readonly NodePlace[], present: readonly NodePlace[]): string {
  const [first] = present;
  return [
    'choose one of these',
    '  - it joined with --data: take it out of the cluster file, and start it with railkv serve --data DIR',
    `  - it was moved: move it back to ${missing.map((node) => node.directory).join(', ')}, or set dataDirectory in the cluster file`,
    ...(present.length > missing.length ? [replacement(missing, present)] : []),
    `  - it is lost: start each remaining node by hand: railkv serve --node ${shellWord(first?.id ?? 'ID')}`,
    '    (lines with a majority of their replicas on these nodes keep selling), and keep the directories of all nodes',
    '  - you want a new, empty cluster: set another dataDirectory in the cluster file',
  ].join('\n');
}

/** Describes how to replace the lost node, which restores the original number of replicas. */
function replacement(missing: readonly NodePlace[], present: readonly NodePlace[]): string {
  const known = [...missing, ...present].map(({ id }) => id);
  const [lost = '', next] = [missing[0]?.id, nextId(known)];
  return `  - its disk is lost: rename ${lost} to ${next} in the cluster file, keeping its addresses, and start again: it joins as a new node; then run railkv node decommission ${shellWord(lost)} --lost`;
}

function listIds(nodes: readonly NodePlace[]): string {
  return nodes.map((node) => node.id).join(', ');
}
