/** The console's screen of the outbox: pending payments, refunds and notifications. It counts orders and names none. */
import { html } from 'hono/html';
import { outboxProblems, outboxStatsOf } from '../../../../health/processes/outbox.js';
import { formatElapsed } from '../../../../text/format.js';
import type { Html, Page, Screen } from '../page.js';
import { card, count, figures, table } from '../parts/elements.js';
import { groupAlike, problemList, withCommands } from '../parts/problem-list.js';

export function outboxScreen({ status: { view }, poller }: Page): Screen {
  const reading = poller.status;
  const stats = outboxStatsOf(view);
  const problems = outboxProblems(view);
  const nodes = view.nodes.flatMap(({ status }) => status ?? []);
  const tasks = (
    title: string,
    pending: number,
    oldestMs: number,
    failed: readonly [string, number],
    command: string,
  ): Html =>
    card(
      title,
      [
        figures([
          { label: 'Pending orders', value: count(pending) },
          { label: 'Oldest task', value: pending === 0 ? '-' : formatElapsed(oldestMs) },
          { label: failed[0], value: count(failed[1]), tone: failed[1] > 0 ? 'bad' : 'plain' },
        ]),
        html`<p class="note">${withCommands(`To list the orders: ${command}`)}</p>`,
      ],
      { reading },
    );
  return {
    title: 'Outbox',
    lead: 'The payments, refunds and notifications that orders are waiting for. Groups without a leader are not counted.',
    body: [
      problems.length > 0 && card('Problems', problemList(groupAlike(problems)), { reading }),
      html`<div class="columns two">
        ${tasks('Payments and refunds', stats.money, stats.moneyWaitsMs, ['Failed refunds', stats.failedMoney], 'railkv payments')}
        ${tasks('Notifications', stats.messages, stats.messagesWaitMs, ['Given up', stats.untold], 'railkv messages')}
      </div>`,
      card(
        'By leading node',
        table('Tasks by leading node', nodes, ({ nodeId }) => nodeId, [
          { title: 'Node', cell: ({ nodeId }) => nodeId },
          { title: 'Payments and refunds', kind: 'number', cell: ({ owed }) => count(owed.money) },
          { title: 'Failed refunds', kind: 'number', cell: ({ owed }) => count(owed.failedMoney) },
          { title: 'Notifications', kind: 'number', cell: ({ owed }) => count(owed.messages) },
          { title: 'Given up', kind: 'number', cell: ({ owed }) => count(owed.untold) },
          { title: 'Service streams', kind: 'number', cell: ({ owed }) => count(owed.followers) },
        ]),
        { reading },
      ),
    ],
  };
}
