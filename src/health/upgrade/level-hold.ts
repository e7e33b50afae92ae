/** Reports that an operator holds the cluster level. */
import type { CallOptions, RailkvClient } from '../../client/index.js';
import { LEVEL_HOLD_KEY } from '../../rules/cluster/level-hold.js';
import { clusterLevel, type NodeView } from '../cluster-view.js';
import { unlessFailed } from '../optional-check.js';
import type { Problem } from '../problem.js';
import type { ServiceView } from '../processes/services.js';

/** Returns undefined if the hold cannot be read, because that fault is reported elsewhere. */
export async function isLevelHeld({ kv }: RailkvClient, call: CallOptions): Promise<boolean | undefined> {
  return await unlessFailed(
    async () => (await kv.get(LEVEL_HOLD_KEY, { ...call, read: 'session' })) !== undefined,
  );
}

/** Returns the level to which the cluster rises without a hold. It is undefined unless all nodes respond and support a higher level. */
export function pendingLevel(nodes: readonly NodeView[]): number | undefined {
  const supported = Math.min(...nodes.map(({ status }) => status?.level ?? 0));
  return supported > (clusterLevel(nodes) ?? supported) ? supported : undefined;
}

export function levelHoldNotes(view: {
  readonly nodes: readonly NodeView[];
  readonly services: readonly ServiceView[];
  readonly levelHeld?: boolean | undefined;
}): Problem[] {
  if (view.levelHeld !== true) return [];
  const pending = pendingLevel(view.nodes);
  const although = pending === undefined ? '' : `, although every node supports level ${pending}`;
  const versions = new Set(view.nodes.map(({ status }) => status?.version));
  const older = view.services.flatMap(({ address, status }) =>
    status && !versions.has(status.version ?? '') ? address : [],
  );
  const first =
    pending === undefined || older.length === 0
      ? ''
      : `upgrade the services at ${older.join(', ')} first; then, `;
  return [
    {
      kind: 'level-held',
      subject: 'cluster',
      message: `the cluster level is held at ${clusterLevel(view.nodes) ?? 'its present value'}${although}`,
      next: `${first}to keep an upgrade and enable its features: railkv level release`,
    },
  ];
}
