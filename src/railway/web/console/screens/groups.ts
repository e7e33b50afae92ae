/** The console's screens of the Raft groups: the map of all replicas, filtered and paged, and one group with its placement explained. */
import { html } from 'hono/html';
import { type GroupView, lagOf } from '../../../../health/cluster-view.js';
import { type Verdict, verdictOf } from '../../../../health/groups/operators.js';
import { isShared, lineRange } from '../../../../rules/cluster/line-ranges.js';
import { overlaps } from '../../../../rules/cluster/range-map.js';
import { plural } from '../../../../text/format.js';
import type { Explanation } from '../lookups.js';
import type { Content, Html, Page, Screen } from '../page.js';
import { card, choice, count, empty, paged, pill, type Tone, table, whenRead } from '../parts/elements.js';
import { withCommands } from '../parts/problem-list.js';
import { type MapRow, mapRows, replicaMap } from '../parts/replica-map.js';

export function groupsScreen(page: Page): Screen {
  const { status, query, poller } = page;
  const all = mapRows(status);
  const rows = all.filter(filterOf(query));
  const { items, pager } = paged(page, rows);
  const nodes = status.view.nodes.map(({ node: { nodeId } }) => [nodeId, nodeId] as const);
  return {
    title: 'Groups',
    lead: 'Each Raft group holds a line, a part of one, or several lines. Groups with problems come first.',
    body: [
      html`<form class="filter" action="${page.link('/groups')}" data-keep>
        <label>Group number or line<input type="search" name="q" value="${query['q']}"></label>
        ${choice('Node', 'node', query['node'], [['', 'any'], ...nodes])}
        ${choice('Show', 'show', query['show'], [
          ['', 'all groups'],
          ['problems', 'with problems'],
          ['moving', 'being moved'],
        ])}
        <button class="button primary">Filter</button>
      </form>`,
      card(
        'Replicas',
        rows.length === 0 ? empty('No group matches the filter.') : [replicaMap(page, items), pager],
        {
          reading: poller.status,
          aside: html`<span>${count(rows.length)} of ${count(all.length)} groups</span>`,
        },
      ),
    ],
  };
}

function filterOf({ q = '', node = '', show }: Page['query']): (row: MapRow) => boolean {
  const text = q.trim().toLowerCase();
  const line = lineRange(q.trim());
  // The label of a shared group names only its first and last line.
  const holdsLine = ({ leader, replicas }: GroupView): boolean => {
    const range = (leader ?? replicas[0])?.status.range;
    return range !== undefined && isShared(range) && overlaps(range, line);
  };
  return ({ view, cells, hasProblem, move }) =>
    (String(view.group) === text || view.holds.toLowerCase().includes(text) || holdsLine(view)) &&
    (node === '' || cells.has(node)) &&
    (show !== 'problems' || hasProblem) &&
    (show !== 'moving' || move !== undefined);
}

export async function groupScreen(page: Page): Promise<Screen> {
  const group = Number(page.path.split('/').at(-1));
  const title = `Group ${group}`;
  const row = mapRows(page.status).find(({ view }) => view.group === group);
  if (row === undefined) return { title, body: empty('The cluster has no such group.'), httpStatus: 404 };
  const { view } = row;
  const votes = view.leader?.status.configuration;
  const explanation = await page.lookups.explanation(group);
  const reading = page.poller.status;
  return {
    title,
    lead: `Holds ${view.holds}${votes ? `, with ${plural(votes.voters.length, 'voter')} and ack quorum ${votes.ackQuorum}` : ''}`,
    body: [
      card('Replicas', replicaMap(page, [row]), { reading }),
      card('Logs', view.replicas.length === 0 ? empty('No replica responds.') : logs(view), { reading }),
      card(
        'Why it is placed here',
        [
          whenRead(explanation, placement),
          html`<p class="note">${withCommands(`In a terminal: railkv group why ${group}`)}</p>`,
        ],
        { reading: explanation },
      ),
    ],
  };
}

function logs(group: GroupView): Html {
  return table('Logs of the replicas', group.replicas, ({ nodeId }) => nodeId, [
    { title: 'Node', cell: ({ nodeId }) => nodeId },
    { title: 'Role', cell: ({ status }) => `${status.role}${status.asleep ? ', quiesced' : ''}` },
    { title: 'Term', kind: 'number', cell: ({ status }) => count(status.term) },
    { title: 'Last entry', kind: 'number', cell: ({ status }) => count(status.lastIndex) },
    { title: 'Committed', kind: 'number', cell: ({ status }) => count(status.commit) },
    { title: 'Applied', kind: 'number', cell: ({ status }) => count(status.applied) },
    { title: 'Checkpoint', kind: 'number', cell: ({ status }) => count(status.checkpointIndex) },
    {
      title: 'Behind',
      kind: 'number',
      cell: (replica) => (group.leader ? count(lagOf(group, replica)) : '-'),
    },
  ]);
}

const VERDICT_TONES: Readonly<Record<Verdict, Tone>> = {
  '?': 'quiet',
  fine: 'good',
  wants: 'plain',
  waits: 'warn',
  blocked: 'bad',
};

function placement({ checkers, hearing }: Explanation): Content {
  return [
    hearing?.waitsFor
      ? html`<p class="note">The placement driver is waiting: ${hearing.waitsFor}</p>`
      : undefined,
    table('Checks of the placement driver', checkers, ({ checker }) => checker, [
      { title: 'Check', cell: ({ checker }) => checker },
      {
        title: 'Result',
        cell: ({ verdict }) => pill({ text: verdictOf(verdict), tone: VERDICT_TONES[verdictOf(verdict)] }),
      },
      { title: 'Because', kind: 'text', cell: ({ text }) => text },
    ]),
  ];
}
