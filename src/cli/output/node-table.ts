/** Renders the node table of `railkv status`. Optional columns appear only if some node has a value for them. */
import type { CredentialReport, NodeInfo } from '../../client/index.js';
import { certificateDaysLeft, type NodeView } from '../../health/cluster-view.js';
import { healthOf, nodeStateWords, stateOf } from '../../health/nodes/node-state.js';
import type { PlacementStatus } from '../../health/placement.js';
import { formatBytes, formatElapsed } from '../../text/format.js';
import type { Colours } from './colour.js';
import type { Json } from './json.js';
import { formatCertificateDays, movingOf, paint } from './node-format.js';
import { type Column, renderTable } from './table.js';

interface Row {
  readonly view: NodeView;
  /** The placement driver's view of the node, if the driver responded. */
  readonly driver: NodeInfo | undefined;
}

interface NodeColumn extends Column {
  readonly cell: (row: Row, colours: Colours) => string;
  /** Whether to show the column. If this is absent, the column is always shown. */
  readonly when?: (rows: readonly Row[]) => boolean;
}

const right = 'right' as const;
const NOTHING = '-';

type Status = NonNullable<NodeView['status']>;

const fromStatus =
  (format: (status: Status) => string) =>
  ({ view: { status } }: Row): string =>
    status === undefined ? NOTHING : format(status);

const moving = ({ driver }: Row): string => (driver === undefined ? NOTHING : movingOf(driver));
const label =
  (key: string) =>
  ({ view: { node } }: Row): string =>
    node.labels[key] ?? NOTHING;
const anyRowHas =
  (cell: (row: Row) => string) =>
  (rows: readonly Row[]): boolean =>
    rows.some((row) => cell(row) !== NOTHING);
const versions = (rows: readonly Row[]): Set<string> =>
  new Set(rows.flatMap(({ view: { status } }) => (status === undefined ? [] : [status.version])));

const COLUMNS: readonly NodeColumn[] = [
  { title: 'NODE', cell: ({ view }, colours) => colours.bold(view.node.nodeId) },
  { title: 'STATE', cell: stateCell },
  { title: 'LEADS', align: right, cell: fromStatus((status) => String(status.groupsLed)) },
  {
    title: 'FOLLOWS',
    spare: 6,
    align: right,
    cell: fromStatus((status) => String(status.groupsHosted - status.groupsLed)),
  },
  {
    title: 'QUIESCED',
    spare: 5,
    align: right,
    cell: fromStatus((status) => String(status.groupsAsleep)),
    when: (rows) => rows.some(({ view }) => (view.status?.groupsAsleep ?? 0) > 0),
  },
  { title: 'MOVING', cell: moving, when: anyRowHas(moving) },
  { title: 'MEMORY', spare: 3, align: right, cell: fromStatus((status) => formatBytes(status.rssBytes)) },
  {
    title: 'DISK FREE',
    spare: 2,
    align: right,
    cell: fromStatus((status) => formatBytes(status.diskFreeBytes)),
  },
  { title: 'UP', spare: 4, align: right, cell: fromStatus((status) => formatElapsed(status.uptimeMs)) },
  {
    title: 'VERSION',
    spare: 1,
    cell: fromStatus((status) => status.version),
    when: (rows) => versions(rows).size > 1,
  },
  {
    title: 'CERTIFICATE',
    align: right,
    cell: certificateCell,
    when: (rows) =>
      rows.some(({ view }) => view.status !== undefined && certificateDaysLeft(view.status) !== undefined),
  },
  { title: 'CLIENT', cell: ({ view }) => view.node.clientAddress },
  { title: 'ZONE', cell: label('zone'), when: anyRowHas(label('zone')) },
  { title: 'HOST', cell: label('host'), when: anyRowHas(label('host')) },
];

export function renderNodes(
  nodes: readonly NodeView[],
  placement: PlacementStatus | undefined,
  colours: Colours,
  width: number | undefined,
): string {
  const rows = nodes.map((view) => ({ view, driver: placement?.nodes.get(view.node.nodeId) }));
  const columns = COLUMNS.filter(({ when }) => when === undefined || when(rows));
  return renderTable(
    columns,
    rows.map((row) => columns.map(({ cell }) => cell(row, colours))),
    colours,
    width,
  );
}

function stateCell({ view: { status }, driver }: Row, colours: Colours): string {
  return nodeStateWords(status, driver)
    .map((word) => paint(word, colours))
    .join(', ');
}

export const credentialsJson = (report: CredentialReport | undefined): Json =>
  report === undefined
    ? null
    : {
        certificates: report.certificates.map((each) => ({ ...each })),
        findings: report.findings.map((each) => ({ ...each })),
      };

function certificateCell({ view: { status } }: Row, colours: Colours): string {
  return formatCertificateDays(status, colours) ?? NOTHING;
}

export function nodeJson(
  { node, status, silence }: NodeView,
  placement: PlacementStatus | undefined,
): { readonly [name: string]: Json } {
  const driver = placement?.nodes.get(node.nodeId);
  const known = {
    nodeId: node.nodeId,
    clientAddress: node.clientAddress,
    labels: { ...node.labels },
    lifecycle: driver === undefined ? null : stateOf(driver.node),
    health: driver === undefined ? null : healthOf(driver.node),
    leftToMove: driver?.leftToMove ?? 0,
    copiesArriving: driver?.copiesArriving ?? 0,
    copiesLeaving: driver?.copiesLeaving ?? 0,
  };
  if (status === undefined) return { ...known, up: false, silence: silence?.message ?? null };
  return {
    ...known,
    up: true,
    version: status.version,
    level: status.level,
    incarnation: status.incarnation,
    uptimeMs: status.uptimeMs,
    groupsLed: status.groupsLed,
    groupsHosted: status.groupsHosted,
    groupsAsleep: status.groupsAsleep,
    groupsDamaged: status.groupsDamaged,
    rssBytes: status.rssBytes,
    cache: status.cache === undefined ? null : { ...status.cache },
    cpuSeconds: status.cpuSeconds,
    diskFreeBytes: status.diskFreeBytes,
    lowOnDisk: status.lowOnDisk,
    condition:
      status.condition === undefined
        ? null
        : { ...status.condition, faults: status.condition.faults.map((fault) => ({ ...fault })) },
    certificateDaysLeft: certificateDaysLeft(status) ?? null,
    credentials: credentialsJson(status.credentials),
    dataDirectory: status.dataDirectory,
    peers: status.peers.map(({ condition: _stated, ...peer }) => peer),
  };
}
