/** Starts one node from the cluster file or from the options of a join, and runs it until the process is stopped. */

import { makePrivate } from '../../../env/private-files.js';
import { listenForStop } from '../../../env/stop-signals.js';
import { EXIT, type ExitCode } from '../../../proto/exit-codes.js';
import { nodesOnMachine } from '../../../server/config/cache-size.js';
import { tuneGarbageCollector } from '../../../server/main/garbage-collector.js';
import { readKnownCluster } from '../../../server/main/known-cluster.js';
import { serverFlags } from '../../../server/main/process-memory.js';
import { type RunOptions, runNode } from '../../../server/main/run-node.js';
import { exitOnSignalDuring, serveUntilStopped } from '../../../server/main/serve-node.js';
import { runAgainWithThreadPool, threadPoolProblem } from '../../../server/main/thread-pool.js';
import { RailNode } from '../../../server/node.js';
import { LevelDisk } from '../../../store/level/level-disk.js';
import { NodeStore } from '../../../store/node-store.js';
import { StoreError } from '../../../store/store-error.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { shellWord } from '../../../text/shell-word.js';
import { UsageError } from '../../../text/usage-error.js';
import { type ClusterFile, nodeOf, readClusterFile } from '../../local-cluster/cluster-file.js';
import { restoreUnfinished } from '../../local-cluster/create-nodes.js';
import { unfinishedIn } from '../../local-cluster/init-marker.js';
import { configOf, storeOf } from '../../local-cluster/joined-node.js';
import { onParentGone } from '../../local-cluster/parent-pipe.js';
import { requireLocalOnMacos, requireNodePlatform } from '../../local-cluster/platform.js';
import type { Launcher } from '../launcher.js';
import { isWarmUpOn, withWarmUp } from '../warm-up/warm-up.js';
import { joinsByFile, missingDirectoryError, readFileJoin } from './file-node.js';
import { joinNode } from './join-node.js';
import { JOIN_ONLY, type JoinRequest, type JoinValues, readJoin } from './join-request.js';

export interface ServeValues extends JoinValues {
  readonly config?: string;
  readonly node?: string;
}

export async function serveNode(values: ServeValues, host: Launcher): Promise<ExitCode> {
  requireNodePlatform();
  const check = values.data === undefined ? checkFile(values) : checkJoin(values);
  // The sizes of the thread pool and of the young generation can be set only before Node.js starts.
  if (threadPoolProblem(host.terminal.env))
    runAgainWithThreadPool(serverFlags(nodesOnMachine(check.file?.config.nodes ?? [], values.node ?? '')));
  return check.kind === 'file'
    ? await serveOfFile(check.file, check.node, host.version)
    : await serveJoined(check.request, host, check.file);
}

/** @throws UsageError */
function checkFile(
  values: ServeValues,
):
  | { kind: 'file'; file: ClusterFile; node: string }
  | { kind: 'join'; request: JoinRequest; file: ClusterFile } {
  const alone = JOIN_ONLY.find((option) => values[option] !== undefined);
  if (alone !== undefined)
    throw new UsageError(
      `--${alone} applies only to a joining node, which needs its own data directory`,
      'add --data DIR; for a node in a cluster file, put the setting in that file',
    );
  if (values.node === undefined)
    throw new UsageError(
      'no node was specified',
      'name a node of the cluster file with --node ID, or the directory of a node that joined with --data DIR',
    );
  const file = readClusterFile(values.config);
  const node = nodeOf(file, values.node);
  return joinsByFile(file, node.id, values.join !== undefined)
    ? { kind: 'join', request: readFileJoin(values, file, node), file }
    : { kind: 'file', file, node: node.id };
}

/** @throws UsageError */
function checkJoin(values: ServeValues): { kind: 'join'; request: JoinRequest; file: undefined } {
  if (values.node !== undefined || values.config !== undefined)
    throw new UsageError(
      `--data and ${values.node === undefined ? '--config' : '--node'} cannot be combined, because the cluster file sets the data directory of its nodes`,
      'leave one of them out',
    );
  return { kind: 'join', request: readJoin(values), file: undefined };
}

async function serveOfFile(file: ClusterFile, nodeId: string, version: string): Promise<ExitCode> {
  const { config, places } = file;
  const directory = places.directoryOf(nodeId);
  const clusterId = await clusterOf(file, nodeId);
  return await serve({ config, nodeId, directory, clusterId, version });
}

/**
 * Runs a node that joins the cluster now or has joined it earlier.
 * @param file The cluster file that lists the node, if any.
 */
async function serveJoined(
  request: JoinRequest,
  host: Launcher,
  file: ClusterFile | undefined,
): Promise<ExitCode> {
  const { data } = request;
  const { node, peers } = await joinNode(request, host, file);
  const directory = storeOf(data, node);
  const { nodeId, clusterId } = node;
  const config = file?.config ?? configOf(data, node);
  return await serve({ config, nodeId, directory, clusterId, peers, version: host.version });
}

async function serve(options: Omit<RunOptions, 'environment'>): Promise<ExitCode> {
  const { directory, clusterId, config, nodeId } = options;
  for (const node of config.nodes) if (node.id === nodeId) requireLocalOnMacos(node);
  const gone = readKnownCluster(directory, clusterId)?.removed ?? '';
  if (gone !== '')
    throw new CommandFailed('NODE_REMOVED', gone, {
      exitCode: EXIT.removed,
      next: `its replicas are on other nodes: remove ${directory}, and join as a new node to use this machine again`,
    });
  const warmsUp = isWarmUpOn(process.env);
  tuneGarbageCollector();
  const signals = listenForStop();
  let rail: RailNode | undefined;
  const started = runNode({ ...options, environment: process.env }, (parts) => {
    rail = new RailNode(parts);
    return rail;
  });
  const node = await exitOnSignalDuring(started, signals);
  makePrivate(directory); // Only now is it certain that the directory is this node's.
  const serving = serveUntilStopped(warmsUp && rail ? withWarmUp(node, rail) : node, signals);
  onParentGone(() => serving.stop('the process that started this node is gone'));
  let removed = false;
  void node.removed.then((why) => {
    removed = true;
    serving.stop(why);
  });
  await serving.stopped;
  if (!removed) return EXIT.ok;
  node.env.log.info({ directory }, 'this node has left its cluster and will not start again');
  return EXIT.removed;
}

/**
 * Returns the id of the cluster that the node's directory belongs to.
 * @throws CommandFailed if the directory is missing or was not fully initialised.
 */
async function clusterOf(file: ClusterFile, nodeId: string): Promise<string> {
  const { config, places } = file;
  const directory = places.directoryOf(nodeId);
  const halfMade = (await unfinishedIn(places.data)).get(nodeId);
  if (halfMade === 'restore') throw restoreUnfinished(places.data);
  if (halfMade === 'init') {
    throw new CommandFailed(
      'NOT_FOUND',
      `the initialisation of the cluster in ${places.data} did not finish`,
      {
        next: `run railkv init --config ${shellWord(config.file)}, or railkv start`,
      },
    );
  }
  try {
    const { cluster } = await NodeStore.identityOf(new LevelDisk(directory));
    await checkNeighbours(file, nodeId, cluster);
    return cluster;
  } catch (error) {
    if (error instanceof StoreError && error.code === 'NOT_FOUND') {
      throw missingDirectoryError(file, nodeId, error);
    }
    throw error;
  }
}

/** Refuses to start if the directories of the other nodes on this machine belong to a different cluster. */
async function checkNeighbours(
  { config, places }: ClusterFile,
  nodeId: string,
  cluster: string,
): Promise<void> {
  for (const { id } of config.nodes) {
    if (id === nodeId) continue;
    const directory = places.directoryOf(id);
    const neighbour = await NodeStore.identityOf(new LevelDisk(directory)).catch(() => undefined); // that node reports its own errors
    if (neighbour === undefined || neighbour.cluster === cluster) continue;
    throw new CommandFailed(
      'WRONG_CLUSTER',
      `${places.directoryOf(nodeId)} belongs to cluster ${cluster}, but ${directory} to ${neighbour.cluster}`,
      {
        exitCode: EXIT.refused,
        next: 'keep only the directories of one cluster here: one of the two was moved here or restored from a backup',
      },
    );
  }
}
