/** Describes the health and the lifecycle state of a node, from its own status and from the placement driver's record. */
import type { NodeInfo, NodeStatus } from '../../client/index.js';
import { compareText } from '../../env/sorted.js';
import { NODE_HEALTHS, NODE_STATES, type NodeState } from '../../proto/placement-names.js';

export type Descriptor = NonNullable<NodeInfo['node']>;

export const stateOf = (node: Descriptor | null | undefined): NodeState =>
  NODE_STATES[node?.state ?? 0] ?? 'removed';
export const healthOf = (node: Descriptor | null | undefined): string =>
  NODE_HEALTHS[node?.health ?? 0] ?? 'unknown';
export const labelsOf = (node: Descriptor | null | undefined): [string, string][] =>
  Object.entries(node?.labels ?? {}).sort(([a], [b]) => compareText(a, b));

export const formatLabels = (labels: readonly (readonly [string, string])[]): string =>
  labels.map(([key, value]) => `${key}=${value}`).join(' ') || '-';

/** A short description of a state. The terminal and the console choose its colour by `tone`. */
export interface StateWord {
  readonly text: string;
  readonly tone: 'good' | 'warn' | 'bad' | 'quiet' | 'plain';
}

/** Describes a node's lifecycle state. A draining node is shown as `drained` once it has no leaderships left to transfer. */
export function lifecycleOf(info: NodeInfo): StateWord {
  const state = stateOf(info.node);
  const lost = info.node?.lost === true ? ' (declared lost)' : '';
  if (state === 'active') return { text: state, tone: 'plain' };
  if (state === 'removed') return { text: `${state}${lost}`, tone: 'quiet' };
  const left = info.leftToMove ?? 0;
  return {
    text: state === 'draining' && left === 0 ? 'drained' : `${state}${lost}, ${left} left`,
    tone: 'warn',
  };
}

/**
 * Describes a node's health and lifecycle state: `up`, `up` and `draining, 3 left`, `unreachable`, `2 corrupt`.
 * @param status Undefined if the node did not respond.
 * @param driver Undefined if the placement driver did not respond.
 */
export function nodeStateWords(status: NodeStatus | undefined, driver: NodeInfo | undefined): StateWord[] {
  const health = healthOf(driver?.node);
  const words: StateWord[] = [];
  if (status === undefined) words.push({ text: health === 'down' ? 'down' : 'unreachable', tone: 'bad' });
  else {
    const { groupsDamaged } = status;
    words.push(
      groupsDamaged > 0 ? { text: `${groupsDamaged} corrupt`, tone: 'bad' } : { text: 'up', tone: 'good' },
    );
    for (const { reason } of status.condition?.faults ?? []) words.push({ text: reason, tone: 'warn' });
    // The node responds to the caller, but its reports do not reach the placement driver.
    if (health !== 'up') words.push({ text: health, tone: 'warn' });
  }
  if (driver !== undefined && stateOf(driver.node) !== 'active') words.push(lifecycleOf(driver));
  return words;
}
