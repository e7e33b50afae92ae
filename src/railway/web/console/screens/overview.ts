/** The console's first screen, on which a viewer can follow a failure and its repair, and the screen that lists all problems. */
import { html } from 'hono/html';
import { clusterLevel } from '../../../../health/cluster-view.js';
import { ifAvailable } from '../../../../health/placement.js';
import { needsAttention } from '../../../../health/problems.js';
import { outboxStatsOf } from '../../../../health/processes/outbox.js';
import type { ClusterStatus } from '../../../../health/status.js';
import { plural } from '../../../../text/format.js';
import type { Content, Html, Page, Screen } from '../page.js';
import { CHARTS, chart } from '../parts/charts.js';
import { age, ago, card, count, empty, figures, paged } from '../parts/elements.js';
import { hotLists } from '../parts/hot-lists.js';
import { groupAlike, problemList } from '../parts/problem-list.js';
import { lacksReplica, mapRows, replicaMap } from '../parts/replica-map.js';

const REMEDIES_SHOWN = 3;
const MESSAGES_SHOWN = 2;
const GROUPS_SHOWN = 6;
const EVENTS_SHOWN = 6;
const HOT_SHOWN = 5;

export function overviewScreen(page: Page): Screen {
  const { status, poller, link } = page;
  const { cluster, nodes } = status.view;
  const alike = groupAlike(worstFirst(status));
  const rows = mapRows(status);
  const all = (path: string, text: string) => html`<a href="${link(path)}">${text}</a>`;
  return {
    title: 'Overview',
    lead: `Sales mode ${cluster.sales}, ${plural(cluster.defaultReplicas, 'replica')} per group, ack quorum ${cluster.defaultAckQuorum}, cluster level ${clusterLevel(nodes) ?? 'unknown'}`,
    body: [
      verdict(page, [
        alike.length > 0 && problemList(alike.slice(0, REMEDIES_SHOWN), MESSAGES_SHOWN),
        alike.length > REMEDIES_SHOWN &&
          html`<p class="rest">${all('/problems', `Show all ${count(status.problems.length)}`)}</p>`,
      ]),
      summary(page),
      html`<div class="columns wide-first" data-key="map">
        ${card('Replicas', replicaMap(page, rows.slice(0, GROUPS_SHOWN)), {
          reading: poller.status,
          aside: rows.length > GROUPS_SHOWN && all('/groups', `All ${count(rows.length)} groups`),
        })}
        ${card('Events', events(page, EVENTS_SHOWN), { aside: poller.events.length > EVENTS_SHOWN && all('/problems', 'Earlier events') })}
      </div>`,
      html`<div class="columns" data-key="charts">${[CHARTS.sales, CHARTS.refusals, CHARTS.latency].map((each) => chart(page, each))}</div>`,
      hotLists(page, HOT_SHOWN),
    ],
  };
}

export function problemsScreen(page: Page): Screen {
  const { items, pager } = paged(page, worstFirst(page.status));
  return {
    title: 'Problems',
    lead: 'The problems and notes that railkv status reports, worst first',
    body: [
      verdict(page, [items.length > 0 && problemList(groupAlike(items)), pager]),
      card('Events', events(page, page.poller.events.length)),
    ],
  };
}

/** Sorts the problems that need attention before the notes, which are only informational. */
const worstFirst = ({ problems }: ClusterStatus) => [
  ...problems.filter(needsAttention),
  ...problems.filter((problem) => !needsAttention(problem)),
];

function verdict({ status: { problems, availability }, poller }: Page, details: Content): Html {
  const urgent = problems.filter(needsAttention).length;
  const text =
    urgent === 0
      ? 'nothing needs attention'
      : `${plural(urgent, 'problem needs', 'problems need')} attention`;
  // If the last poll failed, the status is outdated. It is then shown in a neutral colour, so that the cluster does not look
  // healthy.
  const isOld = poller.status.failure !== undefined;
  const tone = isOld ? 'quiet' : urgent > 0 ? 'bad' : 'good';
  return html`<section class="card health" data-key="health">
    <header class="verdict ${tone}"><div role="status"><h2>${isOld && 'Last view: '}${availability.summary}</h2><p>${text}</p></div>${age(poller.status)}</header>
    ${details}
  </section>`;
}

function summary({ status, link, poller }: Page): Html {
  const { nodes, groups } = status.view;
  const up = nodes.filter((node) => node.status !== undefined).length;
  const led = groups.filter(({ leader }) => leader !== undefined).length;
  const short = mapRows(status).filter(lacksReplica).length;
  const placement = ifAvailable(status.placement);
  const outbox = outboxStatsOf(status.view);
  // Only a group's leader reports the group's pending outbox tasks, so the count is a lower bound while some group has no leader.
  const pending = led < groups.length ? 'or more pending' : 'pending';
  const list = figures([
    {
      label: 'Nodes up',
      value: up,
      detail: `of ${nodes.length}`,
      tone: up < nodes.length ? 'bad' : 'plain',
      href: link('/nodes'),
    },
    {
      label: 'Groups with a leader',
      value: count(led),
      detail: `of ${count(groups.length)}`,
      tone: led < groups.length ? 'bad' : 'plain',
      href: link('/groups'),
    },
    {
      label: 'Under-replicated',
      value: count(short),
      detail: short === 1 ? 'group' : 'groups',
      tone: short > 0 ? 'warn' : 'plain',
      href: link('/groups', { show: 'problems' }),
    },
    {
      label: 'Moves',
      value: placement === undefined ? '?' : `${count(placement.operators)}${placement.more ? '+' : ''}`,
      detail:
        placement === undefined ? 'unknown' : placement.maintenance.on ? 'maintenance is on' : 'running',
      tone: placement === undefined || placement.maintenance.on ? 'warn' : 'plain',
      href: link('/moves'),
    },
    { label: 'Payments, refunds', value: count(outbox.money), detail: pending, href: link('/outbox') },
    { label: 'Notifications', value: count(outbox.messages), detail: pending, href: link('/outbox') },
  ]);
  return html`<div class="summary${poller.status.failure && ' old'}" data-key="summary">${list}</div>`;
}

function events({ poller, nowMs }: Page, max: number): Html {
  if (poller.events.length === 0) return empty('No node or leader has changed since the console started.');
  const items = poller.events
    .slice(0, max)
    .map(
      ({ text, tone, atMs }) =>
        html`<li class="${tone}" data-key="${atMs} ${text}"><span>${text}</span>${ago(nowMs - atMs)}</li>`,
    );
  return html`<ol class="events">${items}</ol>`;
}
