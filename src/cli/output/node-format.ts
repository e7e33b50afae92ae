/** Formats the placement driver's view of a node as text and JSON. */

import type { NodeInfo, NodeStatus, RailkvClient } from '../../client/index.js';
import { certificateDaysLeft } from '../../health/cluster-view.js';
import { healthOf, labelsOf, lifecycleOf, type StateWord, stateOf } from '../../health/nodes/node-state.js';
import { firstDue } from '../../health/processes/credentials.js';
import { plural } from '../../text/format.js';
import type { Colours } from './colour.js';
import type { Json } from './json.js';

export const paint = ({ text, tone }: StateWord, colours: Colours): string =>
  ({ good: colours.green, warn: colours.yellow, bad: colours.red, quiet: colours.dim, plain: String })[tone](
    text,
  );

export const describeState = (info: NodeInfo, colours: Colours): string => paint(lifecycleOf(info), colours);

/** Formats the numbers of arriving and leaving replicas: `+2 -1`. */
export function movingOf({ copiesArriving, copiesLeaving }: NodeInfo): string {
  const parts = [copiesArriving ? `+${copiesArriving}` : '', copiesLeaving ? `-${copiesLeaving}` : ''];
  return parts.filter(Boolean).join(' ') || '-';
}

/** A certificate is highlighted at most this many days before its expiry. */
const CERTIFICATE_DAYS = 30;

/** Returns undefined if the node did not respond, or has no certificate. */
export function formatCertificateDays(status: NodeStatus | undefined, colours: Colours): string | undefined {
  const daysLeft = status && certificateDaysLeft(status);
  if (status === undefined || daysLeft === undefined) return undefined;
  if (daysLeft < 0) return colours.red('expired');
  const due = firstDue(status.credentials, status.wallClockMs, CERTIFICATE_DAYS);
  return due ? colours.yellow(plural(daysLeft, 'day')) : plural(daysLeft, 'day');
}

export function paintHealth(health: string, colours: Colours): string {
  if (health === 'up') return colours.green(health);
  return health === 'down' ? colours.red(health) : colours.yellow(health);
}

type Change = Awaited<ReturnType<RailkvClient['operations']['drain']>>;
/** The effect on one group's quorum of losing a node. */
export type GroupImpact = NonNullable<NonNullable<NonNullable<Change['arithmetic']>['groups']>[number]>;

export const impactJson = (sum: GroupImpact): { readonly [name: string]: Json } => ({
  group: sum.group,
  voters: sum.voters,
  votersAlive: sum.votersAlive,
  ackQuorum: sum.ackQuorum,
  needed: sum.needed,
  goesOn: sum.goesOn,
  target: sum.targetNodeId || null,
  votersAfter: sum.wantedAfter || sum.voters,
});

export function nodeJson(info: NodeInfo): { readonly [name: string]: Json } {
  const { node } = info;
  return {
    nodeId: node?.nodeId ?? '',
    state: stateOf(node),
    health: healthOf(node),
    lost: node?.lost ?? false,
    labels: Object.fromEntries(labelsOf(node)),
    clientAddress: node?.clientAddress ?? '',
    peerAddress: node?.peerAddress ?? '',
    version: node?.version ?? '',
    copies: info.replicas ?? 0,
    leads: info.leaders ?? 0,
    leftToMove: info.leftToMove ?? 0,
    operator: info.operatorId || null,
    copiesArriving: info.copiesArriving ?? 0,
    copiesLeaving: info.copiesLeaving ?? 0,
    commandsPerSecond: info.commandsPerSecond ?? 0,
    heard: info.heard ?? false,
    silentMs: info.silentMs ?? 0,
    diskFreeBytes: info.diskFreeBytes ?? 0,
    diskTotalBytes: info.diskTotalBytes ?? 0,
    lowOnDisk: info.lowOnDisk ?? false,
    notes: [...(info.notes ?? [])],
  };
}
