/**
 * Records in a node's data directory that its cluster uses TLS. Without TLS every caller is an operator, so a start with the wrong
 * cluster file would give all data to any caller. The record is a file of its own.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { unusable } from '../../store/level/unusable.js';
import { shellWord } from '../../text/shell-word.js';
import { readIfThere, writeDurably } from './durable-file.js';
import { NodeStartError } from './start-error.js';

const recordIn = (directory: string): string => join(directory, 'uses-tls');

export const hasTlsRecord = (directory: string): boolean => existsSync(recordIn(directory));

/**
 * @param clusterFile The file with which the node has started, if it has. A refusal names it.
 * @throws StoreError UNUSABLE
 */
export function recordTls(directory: string, clusterFile?: string): void {
  const [path, text] = [recordIn(directory), clusterFile === undefined ? '' : `${resolve(clusterFile)}\n`];
  try {
    if (readIfThere(path) !== text) writeDurably(path, text);
  } catch (error) {
    throw unusable(path, error);
  }
}

/**
 * @param clusterFile The file without a security section.
 * @throws NodeStartError TLS_REQUIRED if the directory belongs to a cluster with TLS, or StoreError UNUSABLE
 */
export function refuseIfTls(directory: string, clusterFile: string, node: string): void {
  const path = recordIn(directory);
  let recorded: string | undefined;
  try {
    recorded = readIfThere(path)?.trim();
  } catch (error) {
    throw unusable(path, error);
  }
  if (recorded === undefined) return;
  const start =
    recorded === '' || recorded === resolve(clusterFile)
      ? 'add the security section to that file'
      : `run railkv serve --config ${shellWord(recorded)} --node ${shellWord(node)}`;
  throw new NodeStartError(
    'TLS_REQUIRED',
    `${directory} belongs to a cluster that uses TLS, but ${clusterFile} has no security section, so every caller would be an operator: ${start}, or railkv start --secure if that started the cluster; to give up TLS, stop all nodes and delete ${path} and the same file of every other node`,
  );
}
