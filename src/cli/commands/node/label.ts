/**
 * `railkv node label`: sets or removes a node's labels, such as its zone and host. The replicas of a group are spread across zones
 * first, then across hosts.
 */

import { compareText } from '../../../env/sorted.js';
import { formatLabels, labelsOf, stateOf } from '../../../health/nodes/node-state.js';
import { labelOf } from '../../../ops/launch/node/join-request.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { UsageError } from '../../../text/usage-error.js';
import type { Invocation, Result } from '../../invocation.js';

export async function labelNode(
  invocation: Invocation,
  id: string,
  changes: readonly string[],
  dryRun: boolean,
): Promise<Result> {
  const remove = changes
    .filter((text) => !text.includes('=') && text.endsWith('-'))
    .map((text) => text.slice(0, -1));
  const set = new Map(changes.filter((text) => text.includes('=') || !text.endsWith('-')).map(labelOf));
  const twice = remove.find((key) => set.has(key));
  if (twice !== undefined)
    throw new UsageError(`the label ${twice} is both set and removed`, 'either set it or remove it');
  const client = await invocation.client();
  const { nodes } = await client.operations.nodes(invocation.call);
  const held = nodes.find(({ node }) => node?.nodeId === id)?.node;
  if (!held)
    throw new CommandFailed('NODE_NOT_FOUND', `the cluster has no node ${id}`, {
      next: `it has ${nodes.map(({ node }) => node?.nodeId).join(', ')}: railkv node list`,
    });
  const before = labelsOf(held);
  const now = new Map(before);
  const missing = remove.filter((key) => !now.has(key));
  for (const key of remove) now.delete(key);
  for (const [key, value] of set) now.set(key, value);
  const after = [...now].sort(([a], [b]) => compareText(a, b));
  const json = { nodeId: id, before: Object.fromEntries(before), labels: Object.fromEntries(after) };
  for (const key of missing) invocation.note(`${id} has no label ${key}: nothing to remove\n`);
  if (formatLabels(before) === formatLabels(after))
    return {
      human: `nothing to do: ${id} is labelled ${formatLabels(after)}\n`,
      json: { ...json, changed: false },
    };
  for (const [key, value] of set) {
    const others = [
      ...new Set(
        nodes.flatMap(({ node }) =>
          node?.nodeId === id || stateOf(node) === 'removed' ? [] : (node?.labels?.[key] ?? []),
        ),
      ),
    ].sort();
    if (others.length > 0 && !others.includes(value))
      invocation.note(
        `no other node has ${key}=${value}; they have ${others.map((other) => `${key}=${other}`).join(', ')}\n`,
      );
  }
  if (dryRun)
    return {
      human: `would label ${id} ${formatLabels(after)} (now ${formatLabels(before)})\n`,
      json: { ...json, changed: false },
    };
  await client.operations.setLabels(id, Object.fromEntries(set), remove, invocation.call);
  return {
    human: `${invocation.colours.green('done')} ${id} is labelled ${formatLabels(after)} (before: ${formatLabels(before)})\n`,
    ...(KEEP_APART.some((key) => remove.includes(key) || set.has(key)) && {
      next: 'replicas that share a zone or host now move apart automatically: railkv operator list',
    }),
    json: { ...json, changed: true },
  };
}

/** The only labels that affect replica placement. */
const KEEP_APART = ['zone', 'host'];
