/**
 * Lets a rolling update of the nodes go on while they crash. Kubernetes replaces the highest pod and waits until that is ready, but no
 * node is ready without a majority (https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#forced-rollback).
 *
 * A pod is deleted only if it has an outdated revision and its node fails to run. Such a node does not vote, so no quorum shrinks.
 * The chart runs this in a Deployment, because the hooks of Helm and Argo CD run either before the update or after the wait for it.
 */
import { isIPv6 } from 'node:net';

const NODE_CONTAINER = 'node';
const REVISION_LABEL = 'controller-revision-hash';
const HTTP_PORT = 7301;
const PROBE_TIMEOUT_MS = 3_000;
/** Matches reasons such as CrashLoopBackOff, ErrImagePull and CreateContainerConfigError, but not PodInitializing. */
const FAILURE = /BackOff|Err|Invalid/;

export interface StatefulSetObject {
  readonly metadata: { readonly generation: number };
  readonly spec: { readonly replicas: number };
  readonly status: {
    readonly observedGeneration?: number;
    readonly updateRevision?: string;
    readonly updatedReplicas?: number;
  };
}

export interface ContainerStatus {
  readonly name: string;
  readonly restartCount: number;
  readonly state: {
    readonly running?: object;
    readonly waiting?: { readonly reason?: string };
    readonly terminated?: { readonly exitCode: number };
  };
}

export interface PodObject {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
  readonly status: {
    readonly podIP?: string;
    readonly conditions?: readonly { readonly reason?: string }[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

export interface RolloutApi {
  statefulSet(name: string): Promise<StatefulSetObject | undefined>;
  pod(name: string): Promise<PodObject | undefined>;
  /**
   * Deletes a pod with its usual grace period.
   * @returns false if the pod has changed since it was read
   */
  deleteUnchanged(pod: PodObject): Promise<boolean>;
}

export interface RolloutParts {
  readonly api: RolloutApi;
  /** The name of the release, and of its nodes' StatefulSet. */
  readonly release: string;
  /** Whether a node responds at the address of a pod. */
  readonly responds: (address: string) => Promise<boolean>;
  readonly onDeleted: (pod: string, reason: string) => void;
}

/**
 * Checks each pod once, and deletes those that are outdated and fail.
 * @returns whether the update has a result: no outdated pod is left, or a pod of the new revision fails
 */
export async function advanceRollout({ api, release, responds, onDeleted }: RolloutParts): Promise<boolean> {
  const set = await api.statefulSet(release);
  if (set === undefined || set.status.observedGeneration !== set.metadata.generation) return false;
  if (set.status.updatedReplicas === set.spec.replicas) return true;
  let [hasOutdated, hasFailed] = [false, false];
  for (let number = 0; number < set.spec.replicas; number += 1) {
    const pod = await api.pod(`${release}-${number}`);
    if (pod === undefined) continue;
    const reason = pod.metadata.deletionTimestamp === undefined ? failureOf(pod) : undefined;
    if (pod.metadata.labels?.[REVISION_LABEL] === set.status.updateRevision) {
      hasFailed ||= reason !== undefined;
      continue;
    }
    hasOutdated = true;
    if (reason === undefined) continue;
    // The status is stale if the pod's machine cannot reach the API server.
    if (pod.status.podIP !== undefined && (await responds(pod.status.podIP))) continue;
    if (await api.deleteUnchanged(pod)) onDeleted(pod.metadata.name, reason);
  }
  return !hasOutdated || hasFailed;
}

/** Returns why the pod's node cannot run, or undefined if it runs, is starting, or has exited only once. */
function failureOf({ status }: PodObject): string | undefined {
  const { conditions = [], initContainerStatuses = [], containerStatuses = [] } = status;
  const node = containerStatuses.find(({ name }) => name === NODE_CONTAINER);
  if (node?.state.running !== undefined) return undefined;
  if (node?.state.terminated !== undefined && node.restartCount > 0)
    return `exit code ${node.state.terminated.exitCode}`;
  for (const container of [...initContainerStatuses, node]) {
    const reason = container?.state.waiting?.reason ?? '';
    if (FAILURE.test(reason)) return reason;
  }
  return conditions.find(({ reason }) => reason === 'Unschedulable')?.reason;
}

export async function nodeResponds(address: string, port: number = HTTP_PORT): Promise<boolean> {
  const url = `http://${isIPv6(address) ? `[${address}]` : address}:${port}/healthz`;
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) });
    await response.body?.cancel();
    return response.ok;
  } catch {
    return false;
  }
}
