/** Waits until a newly started cluster is ready, which means that its running nodes respond and every group has a leader. */

import { type RailkvClient, RailkvError } from '../../client/index.js';
import { describe } from '../../env/describe.js';
import { type ClusterView, viewCluster } from '../../health/cluster-view.js';

export interface ReadinessOptions {
  readonly connect: () => Promise<RailkvClient>;
  /** Returns the ids of the nodes whose process is currently running. */
  readonly running: () => ReadonlySet<string>;
  /** Called after each unsuccessful poll with a short description of what is still missing. */
  readonly onWaiting: (what: string) => void;
  readonly nowMs: () => number;
  readonly wait: (ms: number) => Promise<void>;
  readonly timeoutMs: number;
  /** Returns a reason to abort the wait, or undefined to keep waiting. */
  readonly abortReason: () => string | undefined;
}

export type Readiness =
  | { readonly kind: 'ready'; readonly client: RailkvClient; readonly view: ClusterView }
  | { readonly kind: 'not-ready'; readonly missing: string };

const POLL_MS = 100;
/** The groups that every cluster has from the start: the placement driver and the first group of plain keys. */
const FIRST_GROUPS = [0, 1] as const;

export async function waitUntilReady(options: ReadinessOptions): Promise<Readiness> {
  const deadline = options.nowMs() + options.timeoutMs;
  let client: RailkvClient | undefined;
  let missing = 'no node answers yet';
  for (;;) {
    const given = options.abortReason();
    if (given !== undefined) missing = given;
    if (given !== undefined || options.nowMs() > deadline) break;
    try {
      client ??= await options.connect();
      const view = await viewCluster(client, { timeoutMs: 1_000 });
      const lacking = whatIsMissing(view, options.running());
      if (lacking === undefined) return { kind: 'ready', client, view };
      missing = lacking;
    } catch (error) {
      missing =
        error instanceof RailkvError && error.reason === 'UNREACHABLE'
          ? 'waiting for the first node to answer'
          : `not yet: ${describe(error)}`;
    }
    options.onWaiting(missing);
    await options.wait(POLL_MS);
  }
  await client?.close();
  return { kind: 'not-ready', missing };
}

/** Describes what the cluster still lacks, or returns undefined if it is ready. Nodes that are not running are ignored. */
export function whatIsMissing(view: ClusterView, running: ReadonlySet<string>): string | undefined {
  // The view omits a node that was removed or has not joined yet.
  const silent = [...running].filter(
    (id) => !view.nodes.some(({ node, status }) => node.nodeId === id && status !== undefined),
  );
  if (silent.length > 0) return `waiting for ${silent.join(', ')} to answer`;
  for (const group of FIRST_GROUPS) {
    if (!view.groups.some((each) => each.group === group))
      return 'waiting for the first groups to be created';
  }
  const leaderless = view.groups.filter((group) => group.leader === undefined);
  if (leaderless.length === 0) return undefined;
  return `waiting for ${leaderless.length} of ${view.groups.length} groups to elect a leader`;
}
