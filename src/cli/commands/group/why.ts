/** `railkv group why`: prints the placement driver's explanation of where a group's replicas are and what it will do next. */
import type { OperationsApi } from '../../../client/index.js';
import {
  describeProgress,
  kindOf,
  resultOf,
  type Verdict,
  verdictOf,
} from '../../../health/groups/operators.js';
import { plural } from '../../../text/format.js';
import type { Invocation, Result } from '../../invocation.js';
import type { Colours } from '../../output/colour.js';
import { renderTable, wrap } from '../../output/table.js';
import { operatorJson, paintResult } from '../operator/format.js';
import { describeVotes } from './fault-tolerance.js';

type Explained = Awaited<ReturnType<OperationsApi['explainGroup']>>;

const HISTORY_SHOWN = 3;

export async function explainGroup(invocation: Invocation, group: number): Promise<Result> {
  const client = await invocation.client();
  const explained = await client.operations.explainGroup(group, invocation.call);
  const { colours, terminal } = invocation;
  const width = terminal.columns;
  const earlier = explained.history.length - HISTORY_SHOWN;
  return {
    human: [
      `${fitted(`group ${colours.bold(String(group))}: ${summary(explained)}`, width)}\n`,
      explained.hearing?.waitsFor ? `${colours.yellow('wait:')} ${explained.hearing.waitsFor}\n` : '',
      explained.heard
        ? ''
        : `${colours.yellow('its leader has not reported to the placement driver yet')}: the following may be out of date\n`,
      `\n${checkers(explained, colours, width)}`,
      `\n${nodes(explained, colours, width)}`,
      history(explained, colours),
    ].join(''),
    ...(earlier > 0 && {
      aside: `  and ${plural(earlier, 'earlier one')}: railkv operator history --group ${group}\n`,
    }),
    json: jsonOf(group, explained),
  };
}

const fitted = (text: string, width: number | undefined): string =>
  width === undefined
    ? text
    : text
        .split('\n')
        .flatMap((line) => wrap(line, width))
        .join('\n');

function votesOf({ group }: Explained): { voters: number; ackQuorum: number } {
  const voters = (group?.replicas ?? []).filter(({ learner }) => learner !== true).length;
  return { voters, ackQuorum: group?.ackQuorum ?? 0 };
}

function summary(explained: Explained): string {
  const { operator, wantedReplicas } = explained;
  const votes = `${describeVotes(votesOf(explained))}; ${wantedReplicas} wanted\n`;
  if (!operator) return `${votes}no operator is in progress`;
  const waits = operator.waitsFor ? `, waits: ${operator.waitsFor}` : '';
  return `${votes}operator ${operator.operatorId} (${kindOf(operator)}) is in progress: ${describeProgress(operator)}${waits}`;
}

const paint = (verdict: Verdict, { green, cyan, yellow, red }: Colours): string => {
  if (verdict === 'fine') return green(verdict);
  if (verdict === 'wants') return cyan(verdict);
  return verdict === 'waits' ? yellow(verdict) : red(verdict);
};

const checkers = (explained: Explained, colours: Colours, width: number | undefined): string =>
  renderTable(
    ['CHECK', 'RESULT', 'BECAUSE'],
    explained.checkers.map(({ checker, verdict, text }) => [
      checker,
      paint(verdictOf(verdict), colours),
      text,
    ]),
    colours,
    width,
  );

const nodes = (explained: Explained, colours: Colours, width: number | undefined): string =>
  renderTable(
    ['NODE', 'REPLICA', 'BECAUSE'],
    explained.nodes.map(({ nodeId, member, couldTake, text }) => [
      colours.bold(nodeId),
      member ? 'has one' : couldTake ? 'could take one' : colours.yellow('not now'),
      text,
    ]),
    colours,
    width,
  );

function history({ history: ended }: Explained, colours: Colours): string {
  if (ended.length === 0) return '';
  const lines = ended
    .slice(0, HISTORY_SHOWN)
    .map(
      (operator) =>
        `  ${operator.operatorId} ${kindOf(operator)}: ${paintResult(resultOf(operator), colours)}${resultOf(operator) !== 'done' && operator.message ? ` (${operator.message})` : ''}, ${operator.reason || 'no reason given'}\n`,
    );
  return `\nrecent operators\n${lines.join('')}`;
}

function jsonOf(group: number, explained: Explained) {
  return {
    group,
    ...votesOf(explained),
    wanted: explained.wantedReplicas,
    heard: explained.heard,
    waitsFor: explained.hearing?.waitsFor ?? '',
    checkers: explained.checkers.map(({ checker, verdict, text }) => ({
      checker,
      verdict: verdictOf(verdict),
      text,
    })),
    nodes: explained.nodes.map(({ nodeId, member, couldTake, text }) => ({
      nodeId,
      member,
      couldTake,
      text,
    })),
    operator: explained.operator ? operatorJson(explained.operator) : null,
    history: explained.history.map(operatorJson),
  };
}
