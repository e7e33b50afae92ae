/**
 * The replica map: a table with a row for each Raft group and a column for each node. Each cell is a replica, and shows its role,
 * its lag and any move that involves it.
 */
import { html } from 'hono/html';
import type { PlacementOperator } from '../../../../client/index.js';
import { type GroupView, lagOf, type NodeView } from '../../../../health/cluster-view.js';
import { describeProgress, isOfNode } from '../../../../health/groups/operators.js';
import { nodeStateWords } from '../../../../health/nodes/node-state.js';
import { ifAvailable } from '../../../../health/placement.js';
import type { ClusterStatus } from '../../../../health/status.js';
import { stepFromWire } from '../../../../proto/operator-steps.js';
import type { Content, Html, Page } from '../page.js';
import { count, legend, pill, scrolling } from './elements.js';

/** The states of a replica, worst first. */
const STATES = ['lost', 'electing', 'behind', 'moving', 'leader', 'follower'] as const;

interface Cell {
  readonly state: (typeof STATES)[number];
  readonly text: string;
}

export interface MapRow {
  readonly view: GroupView;
  /** The replicas, by node id. */
  readonly cells: ReadonlyMap<string, Cell>;
  readonly move: PlacementOperator | undefined;
  /** Why the group does not sell, if it does not. */
  readonly fault: string | undefined;
  readonly hasProblem: boolean;
}

/**
 * The smallest lag, in log entries, that the map shows. A smaller lag may not be real, because the nodes respond at different
 * moments, and a busy group commits this many entries in between.
 */
const LAG_SHOWN_MIN = 50;
/**
 * Up to this many nodes, the map has a column for every node. In a larger cluster, it has columns only for the nodes that host
 * one of the groups shown.
 */
const ALL_NODES_MAX = 9;

/** The rows are computed once for each poll, however many viewers there are. */
const rowsOfStatus = new WeakMap<ClusterStatus, readonly MapRow[]>();

/** Returns a row for each group, the worst first. */
export function mapRows(status: ClusterStatus): readonly MapRow[] {
  return rowsOfStatus.getOrInsertComputed(status, () => {
    const running = ifAvailable(status.placement)?.running ?? [];
    const moves = new Map(running.filter((move) => !isOfNode(move)).map((move) => [move.group ?? 0, move]));
    const silent = new Set(status.view.nodes.flatMap((view) => (view.status ? [] : view.node.nodeId)));
    return status.view.groups
      .map((view) => rowOf(view, moves.get(view.group), silent))
      .sort((a, b) => a.rank - b.rank || a.view.group - b.view.group);
  });
}

function rowOf(
  view: GroupView,
  move: PlacementOperator | undefined,
  silent: ReadonlySet<string>,
): MapRow & { readonly rank: number } {
  const moved = movedBy(move);
  const nodes = new Set([...view.members, ...moved.keys()]);
  const cells = new Map(
    [...nodes].map((node) => [node, cellOf(view, node, silent.has(node), moved.get(node))]),
  );
  const isDisputed = view.replicas.some(({ status }) => status.dispute !== '');
  const fault = view.leader === undefined ? 'no leader' : isDisputed ? 'replicas differ' : undefined;
  const worst = Math.min(...[...cells.values()].map(({ state }) => STATES.indexOf(state)));
  const rank = fault === undefined ? Math.min(worst, STATES.indexOf(move ? 'moving' : 'leader')) : -1;
  return { view, cells, move, fault, rank, hasProblem: rank < STATES.indexOf('moving') };
}

/** Returns a label for each node that the remaining steps of a move affect: `next leader`, `arriving` or `leaving`. */
function movedBy(move: PlacementOperator | undefined): Map<string, string> {
  const moved = new Map<string, string>();
  for (const step of (move?.steps ?? []).slice(move?.step ?? 0).map(stepFromWire)) {
    if (step?.kind === 'transferLeader' && !moved.has(step.node)) moved.set(step.node, 'next leader');
    if (step?.kind === 'addLearner' || step?.kind === 'catchUp') moved.set(step.node, 'arriving');
    if (step?.kind === 'remove') moved.set(step.node, 'leaving');
    if (step?.kind === 'joint') moved.set(step.add, 'arriving').set(step.remove, 'leaving').delete('');
  }
  return moved;
}

function cellOf(group: GroupView, node: string, isSilent: boolean, moved: string | undefined): Cell {
  const replica = group.replicas.find(({ nodeId }) => nodeId === node);
  if (isSilent) return { state: 'lost', text: moved === 'leaving' ? 'being replaced' : 'unreachable' };
  if (replica === undefined)
    return moved ? { state: 'moving', text: moved } : { state: 'behind', text: 'missing' };
  const { role } = replica.status;
  if (role === 'damaged') return { state: 'lost', text: 'corrupt' };
  if (replica === group.leader)
    return { state: 'leader', text: moved === 'leaving' ? 'leader, leaving' : 'leader' };
  const lag = lagOf(group, replica);
  const behind = lag >= LAG_SHOWN_MIN ? `${count(lag)} behind` : undefined;
  if (moved) return { state: 'moving', text: behind ? `${moved}, ${behind}` : moved };
  if (role.endsWith('candidate')) return { state: 'electing', text: 'candidate' };
  if (role === 'leader') return { state: 'behind', text: 'old leader' };
  return behind ? { state: 'behind', text: behind } : { state: 'follower', text: role };
}

/** Whether a replica of the group is unreachable or corrupt. */
export const lacksReplica = ({ cells }: MapRow): boolean =>
  [...cells.values()].some(({ state }) => state === 'lost');

export const nodePills = ({ placement }: ClusterStatus, { node, status }: NodeView): Content =>
  nodeStateWords(status, ifAvailable(placement)?.nodes.get(node.nodeId)).map(pill);

export function replicaMap(page: Page, rows: readonly MapRow[]): Html {
  const all = page.status.view.nodes;
  const nodes =
    all.length <= ALL_NODES_MAX
      ? all
      : all.filter(({ node }) => rows.some(({ cells }) => cells.has(node.nodeId)));
  const heads = nodes.map(
    (view) => html`<th scope="col">
      <b>${view.node.nodeId}</b> ${nodePills(page.status, view)}
      <small>${view.status && `leads ${count(view.status.groupsLed)} of ${count(view.status.groupsHosted)}`}</small>
    </th>`,
  );
  const body = rows.map(
    ({ view, cells, move, fault }) => html`<tr data-key="${view.group}">
      <th scope="row">
        <a href="${page.link(`/groups/${view.group}`)}"><b>${view.group}</b> ${view.holds}</a>
        ${fault && pill({ text: fault, tone: 'bad' })}${move && html`<small>${describeProgress(move)}</small>`}
      </th>
      ${nodes.map(({ node }) => html`<td>${renderCell(cells.get(node.nodeId))}</td>`)}
    </tr>`,
  );
  const map = html`<table class="map"><thead><tr><th scope="col">Group</th>${heads}</tr></thead><tbody>${body}</tbody></table>`;
  return html`${scrolling('Replicas by group and node', map)}${legend([
    ['leader', 'leader'],
    ['follower', 'follower'],
    ['electing', 'candidate'],
    ['behind', 'log entries behind'],
    ['moving', 'moving'],
    ['lost', 'unreachable or corrupt'],
  ])}`;
}

const renderCell = (cell: Cell | undefined): Content =>
  cell &&
  html`<span class="replica ${cell.state}"><i class="mark ${cell.state}"></i><span>${cell.text}</span></span>`;
