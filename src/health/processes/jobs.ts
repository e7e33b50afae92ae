/** Compares a cluster with its deployment, and reports the jobs that are overdue and the service processes that are missing. */
import { type CallOptions, type NodeStatus, type RailkvClient, RailkvError } from '../../client/index.js';
import { JOB_KEYS } from '../../proto/keys.js';
import { JOB_EVERY_MS, type JobSuccess, parseSuccess } from '../../rules/cluster/jobs.js';
import { formatElapsed } from '../../text/format.js';
import { shellWord } from '../../text/shell-word.js';
import { type ClusterView, clusterTimeMs, type NodeView } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import type { Step } from '../step.js';
import type { ServiceView } from './services.js';

/** A job may be this late, which leaves time for its work and for retries. */
const GRACE_MS = 2 * 3_600_000;

export interface JobView {
  readonly name: string;
  readonly machine: string;
  /** Undefined if the job has not succeeded since its deployment. */
  readonly succeededMs: number | undefined;
  /** The time since its last success, or else since its deployment. */
  readonly ageMs: number;
  readonly isOverdue: boolean;
}

/** Returns the latest list that a node has, because machines get their folders at different times. */
function deployedOf(nodes: readonly NodeView[]): NodeStatus['deployed'] {
  return nodes.flatMap(({ status }) => status?.deployed ?? []).sort((a, b) => b.changedMs - a.changedMs)[0];
}

const selectorOf = (release: string, component: string): string =>
  `--selector app.kubernetes.io/instance=${release},app.kubernetes.io/component=${component}`;

/** Returns the advice for starting a node. On a deployed machine, `railkv serve` would run it as the wrong user. */
export function startNode(nodeId: string, nodes: readonly NodeView[]): string {
  const deployed = deployedOf(nodes);
  if (deployed?.release !== undefined)
    return `find out why the pod of ${nodeId} does not run, with kubectl describe pods ${selectorOf(deployed.release, 'node')}`;
  if (deployed !== undefined) return `run systemctl start railkv@${nodeId} on its machine`;
  if (nodes.some(({ node }) => node.nodeId === nodeId && node.joined))
    return `repeat the command with which ${nodeId} joined, or run railkv serve --data DIR`;
  // A stopped node cannot name its cluster file, but the nodes that were created together have the same one.
  const file = nodes.find(({ node, status }) => !node.joined && status)?.status?.clusterFile;
  return `railkv serve ${file === undefined ? '' : `--config ${shellWord(file)} `}--node ${shellWord(nodeId)}`;
}

/** Returns the step that starts some nodes, of which there must be at least one. */
export function startStep(nodeIds: readonly string[], nodes: readonly NodeView[]): Step {
  const commands = nodeIds.map((nodeId) => startNode(nodeId, nodes));
  return { action: 'start', nodes: nodeIds, command: commands[0]!, commands };
}

/** Returns the periodic jobs. Returns none if their records cannot be read, because that fault is reported elsewhere. */
export async function findJobs(
  { kv }: RailkvClient,
  view: ClusterView,
  call: CallOptions,
): Promise<JobView[]> {
  const jobs = deployedOf(view.nodes)?.jobs ?? [];
  if (jobs.length === 0) return [];
  const successes = new Map<string, JobSuccess | undefined>();
  try {
    for await (const { key, value } of kv.scan({ ...call, ...JOB_KEYS, read: 'session' }))
      successes.set(key.slice(JOB_KEYS.from.length), parseSuccess(value));
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    return [];
  }
  return Object.entries(JOB_EVERY_MS).flatMap(([name, everyMs]) => {
    const job = jobs.find((each) => each.name === name);
    if (job === undefined) return [];
    const last = successes.get(name);
    // An earlier success came with a restore, and belongs to the former cluster.
    const succeededMs = last !== undefined && last.atMs >= job.sinceMs ? last.atMs : undefined;
    const ageMs = Math.max(0, clusterTimeMs(view) - (succeededMs ?? job.sinceMs));
    return {
      name,
      machine: job.machine,
      succeededMs,
      ageMs,
      isOverdue: ageMs > (last?.everyMs ?? everyMs) + GRACE_MS,
    };
  });
}

export function describeJob({ name, machine, succeededMs, ageMs }: JobView): string {
  const state = succeededMs === undefined ? 'has not succeeded since its deployment' : 'last succeeded';
  return `the ${name} job on ${machine} ${state} ${formatElapsed(ageMs)} ago`;
}

function repair(nodes: readonly NodeView[], machine: string, unit: string): string {
  const release = deployedOf(nodes)?.release;
  if (release === undefined)
    return `on ${machine}, read journalctl -u ${unit}, correct the cause, and run systemctl restart ${unit}; if it was removed from the cluster file, install the nodes' new folders`;
  const selector = selectorOf(release, unit.replace('railkv-', ''));
  return `read kubectl logs ${selector} and kubectl describe pods ${selector}, and correct the cause`;
}

export function jobProblems(nodes: readonly NodeView[], jobs: readonly JobView[] = []): Problem[] {
  return jobs
    .filter(({ isOverdue }) => isOverdue)
    .map((job) => ({
      kind: 'job-overdue',
      subject: job.name,
      message: `${describeJob(job)}, so it is overdue`,
      next: repair(nodes, job.machine, `railkv-${job.name}`),
    }));
}

/** Once the backup has started, the nodes report its lag instead. */
export function unstartedBackup(nodes: readonly NodeView[]): Problem[] {
  const machine = deployedOf(nodes)?.jobs.find(({ name }) => name === 'backup')?.machine;
  if (machine === undefined || nodes.some(({ status }) => status?.backup !== undefined)) return [];
  const message = `the backup is deployed on ${machine}, but has never started, or was switched off`;
  return [{ kind: 'job-overdue', subject: 'backup', message, next: repair(nodes, machine, 'railkv-backup') }];
}

export function missingProcesses(nodes: readonly NodeView[], services: readonly ServiceView[]): Problem[] {
  return (deployedOf(nodes)?.services ?? [])
    .filter(({ address }) => !services.some((each) => each.address === address))
    .map(({ address, machine, unit }) => ({
      kind: 'service-missing',
      subject: address,
      message: `the service process at ${address} is deployed on ${machine}, but is not connected to this cluster`,
      next: repair(nodes, machine, unit),
    }));
}
