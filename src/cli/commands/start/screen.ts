/**
 * Renders the screen that `start` shows once the cluster is ready: the running processes, the data and log directories, and
 * commands to try. The last line begins with `ready:`, and scripts wait for it.
 */

import type { ClusterView } from '../../../health/cluster-view.js';
import type { Problem } from '../../../health/problem.js';
import type { ClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import type { WebReport } from '../../../ops/local-cluster/web-sidecar.js';
import { formatElapsed, plural } from '../../../text/format.js';
import type { Colours } from '../../output/colour.js';
import { renderTable, right } from '../../output/table.js';

export interface Screen {
  readonly version: string;
  readonly view: ClusterView;
  readonly problems: readonly Problem[];
  readonly nodes: ClusterFile['config']['nodes'];
  readonly pids: ReadonlyMap<string, number | undefined>;
  readonly lines: readonly string[];
  readonly data: string;
  readonly logs: string;
  /** The result of publishing the sample timetable, if this start did so. */
  readonly published: string | undefined;
  /** Status lines about the services and the sandbox bank. */
  readonly services: readonly string[];
  readonly web?: WebReport | undefined;
  readonly tryNext: readonly string[];
  readonly elapsedMs: number;
}

const LINES_NAMED = 6;
const PROBLEMS_SHOWN = 3;

export function renderScreen(screen: Screen, colours: Colours): string {
  const { view, problems } = screen;
  const attention =
    problems.length === 0 ? '' : `, but with ${plural(problems.length, 'problem')} (see above)`;
  return [
    `${colours.bold('railkv')} ${screen.version}  cluster ${colours.bold(view.cluster.clusterId)}\n\n`,
    indent(renderNodes(screen, colours)),
    `\n  ${linesText(screen.lines)}\n`,
    screen.published === undefined ? '' : `  ${screen.published}\n`,
    `  ${groupsText(view)}\n`,
    ...screen.services.map((line) => `  ${line}\n`),
    `  data ${screen.data}\n`,
    `  logs ${screen.logs}\n`,
    ...problems.slice(0, PROBLEMS_SHOWN).map((each) => indent(renderProblem(each, colours))),
    problems.length > PROBLEMS_SHOWN ? `  and ${problems.length - PROBLEMS_SHOWN} more: railkv status\n` : '',
    '\n  Try next, in another terminal:\n',
    ...screen.tryNext.map((command) => `    ${colours.cyan(command)}\n`),
    '\n',
    screen.web === undefined ? '' : `${indent(renderWeb(screen.web, colours))}\n`,
    `ready: ${plural(screen.pids.size, 'node')}, ${plural(view.groups.length, 'group')} with leaders in ${formatElapsed(screen.elapsedMs)}${attention}; Ctrl-C stops all\n`,
  ].join('');
}

export const renderProblem = ({ message, next }: Problem, colours: Colours): string =>
  `${colours.red('problem:')} ${message.replaceAll('\n', '\n         ')}\n   ${colours.cyan('next:')} ${next}\n`;

export const renderResolved = ({ kind }: Problem, colours: Colours): string =>
  `${colours.green('resolved:')} ${kind}\n`;

function renderWeb(web: WebReport, colours: Colours): string {
  if ('failure' in web) return `${colours.red('The shop and the console are not served:')} ${web.failure}\n`;
  const width = Math.max(web.shop.length, web.console.length, web.staff.length);
  const row = (name: string, url: string, use: string): string =>
    `  ${colours.bold(name.padEnd(7))}  ${colours.bold(colours.cyan(url.padEnd(width)))}  ${use}\n`;
  return [
    'Open in a browser:\n',
    row('Shop', web.shop, 'buy a ticket (HTTP API: /v1/docs)'),
    row('Console', web.console, 'watch the cluster'),
    row('Staff', web.staff, 'check tickets, refund orders, delay and cancel trains'),
  ].join('');
}

function renderNodes(screen: Screen, colours: Colours): string {
  return renderTable(
    ['NODE', 'CLIENTS', 'PEERS', 'METRICS, HEALTH', right('PID'), right('LEADS')],
    screen.nodes.map((node) => {
      const status = screen.view.nodes.find((each) => each.node.nodeId === node.id)?.status;
      const pid = screen.pids.get(node.id);
      return [
        colours.bold(node.id),
        node.client,
        node.peer,
        node.http,
        pid === undefined ? colours.red('-') : String(pid),
        status === undefined ? colours.red('-') : `${status.groupsLed} of ${status.groupsHosted}`,
      ];
    }),
    colours,
  );
}

function linesText(lines: readonly string[]): string {
  if (lines.length === 0) return 'no lines yet';
  const named = lines.slice(0, LINES_NAMED).join(', ');
  const more = lines.length - LINES_NAMED;
  return `${plural(lines.length, 'line')}: ${named}${more > 0 ? ` and ${more} more` : ''}`;
}

function groupsText({ groups, cluster }: ClusterView): string {
  const led = groups.filter((group) => group.leader !== undefined).length;
  return [
    `${plural(groups.length, 'group')} (placement driver, plain keys and lines), ${led} with a leader`,
    `${plural(cluster.defaultReplicas, 'replica')} of each, a sale is acknowledged once it is on disk on ${cluster.defaultAckQuorum}`,
  ].join('\n  ');
}

const indent = (text: string): string => text.replace(/^(?=.)/gm, '  ');
