/** Reads the cluster file of `railkv start`, and creates it on the first start. */

import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, parse } from 'node:path';
import type { Command } from '@commander-js/extra-typings';
import { isSeq, parseDocument } from 'yaml';
import { PUBLIC_FILE } from '../../../env/private-files.js';
import { type ClusterFile, readClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import { DEFAULT_CONFIG } from '../../../ops/local-cluster/data-directory.js';
import { UsageError } from '../../../text/usage-error.js';
import { type OptionsOf, optionGroup } from '../../options.js';

export const fileOptions = optionGroup((command: Command) =>
  command
    .option(
      '--config <file>',
      'the cluster file (default: ./cluster.yaml, which is created if it is missing)',
    )
    .option('--single', 'create the cluster file with one node instead of three'),
);

/**
 * @param template The path of the package's cluster file, which has three nodes.
 * @throws UsageError if the file is invalid, or has several nodes despite --single
 */
export function clusterFileToStart(
  { config, single }: OptionsOf<typeof fileOptions>,
  template: string,
  print: (text: string) => void,
): ClusterFile {
  const path = config ?? DEFAULT_CONFIG;
  if ((config === undefined || single) && !existsSync(path) && existsSync(dirname(path))) {
    const text = readFileSync(template, 'utf8');
    writeFileSync(path, single ? withOneNode(text, path) : text, { flag: 'wx' });
    chmodSync(path, PUBLIC_FILE);
    print(`created ${path}: ${single ? 'one node' : 'three nodes'} on this machine\n`);
  }
  const file = readClusterFile(config);
  if (single && file.config.nodes.length > 1)
    throw new UsageError(
      `--single starts one node, but ${path} lists ${file.config.nodes.length}`,
      'leave out --single to start them all; for a separate cluster of one node, name a new file, such as --config single.yaml',
    );
  return file;
}

function withOneNode(template: string, path: string): string {
  const document = parseDocument(template);
  document.setIn(['cluster', 'replicas'], 1);
  document.setIn(['cluster', 'ackQuorum'], 1);
  // A second cluster file in a folder must not share the data of the first.
  if (basename(path) !== DEFAULT_CONFIG) document.set('dataDirectory', `.railkv/${parse(path).name}/data`);
  const nodes = document.get('nodes');
  if (isSeq(nodes)) nodes.items.splice(1);
  return document.toString({ lineWidth: 0 });
}
