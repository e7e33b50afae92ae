/** Decides which node each pod gets in a new revision of the release, and refuses a revision that could take a quorum away. */
import { type RailkvClient, RailkvError } from '../../../client/index.js';
import { stateOf } from '../../../health/nodes/node-state.js';
import { CommandFailed } from '../../../text/command-failed.js';
import type { Kubernetes } from './api.js';
import type { NodeRecord, RecordedNode } from './node-record.js';
import { nodeSelector, type Release } from './release.js';

/** The annotation of the nodes' StatefulSet that has the hash of its pod template. */
const TEMPLATE = 'railkv/pod-template';
/** The cluster accepts that a node is lost only after it has been unresponsive for 20 seconds. */
const LOST_ATTEMPTS = 12;
const LOST_PAUSE_MS = 5_000;

export interface ChangeParts {
  readonly api: Kubernetes;
  readonly release: Release;
  /** Connects to the running cluster as an operator. */
  readonly connect: () => Promise<Pick<RailkvClient, 'operations'>>;
  readonly pause: (ms: number) => Promise<void>;
}

/** Returns `n3` for pod 2, and `n3-2`, `n3-3` and so on for its replacements. */
export function freshId(pod: number, used: readonly string[]): string {
  let id = `n${pod + 1}`;
  for (let generation = 2; used.includes(id); generation += 1) id = `n${pod + 1}-${generation}`;
  return id;
}

/**
 * Checks the revision, and then decommissions the nodes that it declares lost.
 * @returns the id of each pod's node
 */
export async function planNodes(parts: ChangeParts, { nodes, formerIds }: NodeRecord): Promise<string[]> {
  const { count, lost, name } = parts.release;
  const used = [...formerIds, ...nodes.map(({ id }) => id)];
  const unknown = lost.find((id) => !used.includes(id));
  if (unknown !== undefined)
    throw new CommandFailed('NODE_NOT_FOUND', `nodes.lost names ${unknown}, which ${name} has never had`, {
      next: `use the id in the log of the pod, which is one of ${nodes.map(({ id }) => id).join(', ')}`,
    });
  await checkRestart(parts, Math.min(count, nodes.length));
  await checkDropped(
    parts,
    nodes.slice(count).filter(({ id }) => !lost.includes(id)),
    nodes.length,
  );
  for (const [pod, { id }] of nodes.entries()) {
    if (!lost.includes(id)) continue;
    await decommissionLost(parts, id);
    await forceOutIfStuck(parts, `${name}-${pod}`);
  }
  return Array.from({ length: count }, (_, pod) => {
    const id = nodes[pod]?.id;
    return id === undefined || lost.includes(id) ? freshId(pod, used) : id;
  });
}

/** A rolling update ignores the disruption budget, and does not wait for a lower pod that is down. */
async function checkRestart({ api, release }: ChangeParts, count: number): Promise<void> {
  const { name, template, checksRestart } = release;
  const running = checksRestart ? await api.annotations(name) : undefined;
  if (running === undefined || running[TEMPLATE] === template) return;
  const ready = (await api.pods(nodeSelector(release)))
    .filter(({ isReady }) => isReady)
    .map((pod) => pod.name);
  const missing = Array.from({ length: count }, (_, pod) => `${name}-${pod}`).filter(
    (pod) => !ready.includes(pod),
  );
  if (missing.length > 0)
    throw new CommandFailed(
      'WOULD_STOP_SALES',
      `this upgrade restarts the nodes, but ${missing.join(', ')} is not ready, so the sales could stop. Nothing was changed.`,
      {
        next: 'repair or replace that node first; if only this upgrade can repair it, add --set nodes.restartWhileDown=true (docs/kubernetes.md#if-the-nodes-crash)',
      },
    );
}

async function checkDropped(
  { connect, release }: ChangeParts,
  dropped: readonly RecordedNode[],
  before: number,
): Promise<void> {
  // A node that was to join, and has never had a volume, is no member.
  const ids = dropped.filter(({ joins, volume }) => !joins || volume !== undefined).map(({ id }) => id);
  if (ids.length === 0) return;
  const refusal = (why: string, next: string): CommandFailed =>
    new CommandFailed(
      'NODE_STATE_CONFLICT',
      `this revision has ${release.count} nodes instead of ${before}, but ${why}. Nothing was changed.`,
      { next },
    );
  let members: string[];
  try {
    const { operations } = await connect();
    const { nodes } = await operations.nodes();
    members = ids.filter((id) =>
      nodes.some(({ node }) => node?.nodeId === id && stateOf(node) !== 'removed'),
    );
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    throw refusal(
      `the cluster cannot confirm that ${ids.join(', ')} is decommissioned (${error.reason})`,
      `start it with --set nodes.count=${before} first`,
    );
  }
  if (members.length > 0)
    throw refusal(
      `${members.join(', ')} is not decommissioned`,
      `keep the nodes with --set nodes.count=${before}, or first run railkv node decommission for each of them`,
    );
}

/** A pod whose machine is gone stays Terminating, and gets no successor. Its node is decommissioned, so it is harmless if it still runs. */
async function forceOutIfStuck({ api, release }: ChangeParts, name: string): Promise<void> {
  const uid = (await api.pods(nodeSelector(release))).find((pod) => pod.name === name)?.terminatingUid;
  if (uid !== undefined) await api.forceOut(name, uid);
}

async function decommissionLost({ connect, pause }: ChangeParts, id: string): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await (await connect()).operations.decommission(id, { lost: true, reason: 'its volume is lost' });
      return;
    } catch (error) {
      if (!(error instanceof RailkvError)) throw error;
      if (error.reason === 'NODE_NOT_FOUND' || error.reason === 'NODE_REMOVED') return;
      if (attempt === LOST_ATTEMPTS || error.retry !== 'never')
        throw new CommandFailed(error.reason, `${id} was not replaced: ${error.message}`, {
          next: 'check with railkv status that the node is down, and that the other nodes have a quorum (docs/kubernetes.md#after-the-loss-of-a-volume)',
        });
    }
    await pause(LOST_PAUSE_MS);
  }
}
