/**
 * The console's screen of the running and finished moves of replicas and leaders. The placement driver calls such a move an
 * operator.
 */
import { html } from 'hono/html';
import type { PlacementOperator } from '../../../../client/index.js';
import {
  describeProgress,
  describeResult,
  isOfNode,
  kindOf,
  resultOf,
  stepsOf,
  subjectOf,
} from '../../../../health/groups/operators.js';
import type { PlacementStatus } from '../../../../health/placement.js';
import { formatElapsed } from '../../../../text/format.js';
import type { Content, Html, Page, Screen } from '../page.js';
import {
  ago,
  bar,
  type Column,
  card,
  empty,
  paged,
  pill,
  type Tone,
  table,
  whenRead,
} from '../parts/elements.js';
import { withCommands } from '../parts/problem-list.js';

export async function movesScreen(page: Page): Promise<Screen> {
  const { placement } = page.status;
  const finished = await page.lookups.finishedMoves();
  return {
    title: 'Moves',
    lead: 'The placement driver moves replicas and leaders to repair and balance the cluster. The CLI calls a move an operator.',
    body: [
      card(
        'Running',
        'silence' in placement
          ? empty(`The placement driver does not respond: ${placement.silence}`)
          : [maintenance(placement), running(page, placement)],
        { reading: page.poller.status },
      ),
      card(
        'Finished',
        whenRead(finished, (moves) => history(page, moves)),
        { reading: finished },
      ),
    ],
  };
}

function maintenance({ maintenance: { on, repairs, reason } }: PlacementStatus): Content {
  if (!on) return undefined;
  return html`<p class="note">${pill({ text: 'maintenance is on', tone: 'warn' })} ${reason && `(${reason})`}
    Nothing is moved${repairs && ' except to replace lost replicas'}. ${withCommands('When the work is over: railkv maintenance off')}</p>`;
}

const idOf = ({ operatorId }: PlacementOperator): number => operatorId ?? 0;

function sharedColumns({ link }: Page): Column<PlacementOperator>[] {
  const target = (move: PlacementOperator): string =>
    isOfNode(move) ? link('/groups', { node: move.nodeId ?? '' }) : link(`/groups/${move.group ?? 0}`);
  return [
    { title: 'Move', cell: (move) => `${idOf(move)} ${kindOf(move)}` },
    { title: 'Of', cell: (move) => html`<a href="${target(move)}">${subjectOf(move)}</a>` },
    {
      title: 'Reason',
      kind: 'text',
      cell: ({ reason, caller }) => [reason || '-', caller ? html`<small>by ${caller}</small>` : undefined],
    },
  ];
}

function running(page: Page, placement: PlacementStatus): Content {
  if (placement.running.length === 0) return empty('No move is running.');
  const { items, pager } = paged(page, placement.running);
  const progress = (move: PlacementOperator): Content => [
    describeProgress(move),
    move.waitsFor ? html`<small>waits: ${move.waitsFor}</small>` : undefined,
    !isOfNode(move) && bar(stepsOf(move).length, [['share', move.step ?? 0]]),
  ];
  return [
    table('Running moves', items, idOf, [
      ...sharedColumns(page),
      { title: 'Progress', kind: 'text', cell: progress },
      { title: 'Started', kind: 'number', cell: ({ startedMs }) => ago(page.nowMs - (startedMs ?? 0)) },
    ]),
    pager,
  ];
}

const RESULT_TONES: Readonly<Record<string, Tone>> = { done: 'good', failed: 'bad', 'timed-out': 'bad' };

function history(page: Page, moves: readonly PlacementOperator[]): Html {
  if (moves.length === 0) return empty('No move has finished.');
  const result = (move: PlacementOperator): Content => [
    pill({ text: describeResult(resultOf(move)), tone: RESULT_TONES[resultOf(move)] ?? 'quiet' }),
    html`<small>${resultOf(move) === 'done' ? stepsOf(move).join('; ') : move.message}</small>`,
  ];
  return table('Finished moves', moves, idOf, [
    ...sharedColumns(page),
    { title: 'Result', kind: 'text', cell: result },
    {
      title: 'Took',
      kind: 'number',
      cell: ({ startedMs, endedMs }) => formatElapsed(Math.max(0, (endedMs ?? 0) - (startedMs ?? 0))),
    },
    { title: 'Ended', kind: 'number', cell: ({ endedMs }) => ago(page.nowMs - (endedMs ?? 0)) },
  ]);
}
