/** Checks that every key in use belongs to exactly one group, and that the placement group agrees with each group about its epoch. */
import type { Epoch, KeyRange, Route } from '../../client/index.js';
import { compareKeys, lineKey, PLACEMENT_GROUP, prefixEnd, SPACE_PLAIN } from '../../proto/keys.js';
import { compareEnds, overlappingPairs } from '../../rules/cluster/range-map.js';
import type { ClusterView, GroupView } from '../cluster-view.js';
import { followsRecovery, leadersSharingKeys } from '../groups/recovery-conflicts.js';
import type { Examination } from './examination.js';
import type { Finding } from './finding.js';

export function checkRanges({ view, routes, lines }: Examination): Finding[] {
  const placed = routes.filter(({ group }) => group !== PLACEMENT_GROUP);
  return [
    ...overlaps(placed),
    ...overlapsOfLeaders(view),
    ...lines.flatMap((line) => hole(placed, rangeOfLine(line), `line ${line}`)),
    ...hole(placed, PLAIN_KEYS, 'the plain keys'),
    ...view.groups.flatMap((group) => epochs(group, routes)),
  ];
}

const prefix = (start: Uint8Array): KeyRange => ({ start, end: prefixEnd(start) });
const rangeOfLine = (line: string): KeyRange => prefix(lineKey(line));
const PLAIN_KEYS = prefix(Uint8Array.of(SPACE_PLAIN));

const isBefore = (end: Uint8Array, start: Uint8Array): boolean =>
  end.length > 0 && compareKeys(end, start) <= 0;

function overlaps(routes: readonly Route[]): Finding[] {
  return overlappingPairs(routes).map(([a, b]) => ({
    kind: 'range-overlap',
    subject: `group ${b.group}`,
    message: `placement assigns the same keys to group ${a.group} and to group ${b.group}`,
    next: `stop selling on both, keep all directories, and compare them: railkv group show ${a.group}, railkv group show ${b.group}`,
  }));
}

/** The status has those that follow a recovery. */
function overlapsOfLeaders(view: ClusterView): Finding[] {
  return leadersSharingKeys(view)
    .filter((pair) => !followsRecovery(pair))
    .map(([a, b]) => ({
      kind: 'range-overlap',
      subject: `group ${b.group}`,
      message: `the leaders of group ${a.group} and group ${b.group} both hold the same keys`,
      next: `stop selling on both, keep all directories, and compare the rows: railkv store dump --group ${a.group}`,
    }));
}

function hole(routes: readonly Route[], wanted: KeyRange, what: string): Finding[] {
  const sorted = [...routes].sort((a, b) => compareKeys(a.range.start, b.range.start));
  let covered = wanted.start;
  for (const { range } of sorted) {
    if (compareKeys(range.start, covered) > 0) break;
    if (isBefore(range.end, covered)) continue;
    if (compareEnds(range.end, wanted.end) >= 0) return [];
    covered = range.end;
  }
  return [
    {
      kind: 'range-hole',
      subject: what,
      message: `no group holds ${compareKeys(covered, wanted.start) === 0 ? '' : 'all of '}${what}`,
      next: 'check again in a few seconds; if it persists, publish the line again (railkv timetable import is safe to repeat) and keep all directories',
    },
  ];
}

function epochs(group: GroupView, routes: readonly Route[]): Finding[] {
  const route = routes.find((each) => each.group === group.group);
  const own = group.leader?.status;
  if (own === undefined) return [];
  const subject = `group ${group.group}`;
  if (route === undefined)
    return [
      {
        kind: 'epoch-disagreement',
        subject,
        message: `group ${group.group} (${group.holds}) is led by ${group.leader?.nodeId}, but placement does not know it`,
        next: 'check again in a few seconds; if it persists, check the placement group: railkv status',
      },
    ];
  if (!isAbove(route.epoch, own.epoch)) return [];
  return [
    {
      kind: 'epoch-disagreement',
      subject,
      message: `placement has group ${group.group} (${group.holds}) at epoch ${describe(route.epoch)}, but its leader on ${group.leader?.nodeId} is at ${describe(own.epoch)}: one of them has lost data`,
      next: `keep all directories; the group's own log is authoritative: railkv group show ${group.group}`,
    },
  ];
}

const isAbove = (a: Epoch, b: Epoch): boolean =>
  a.confVersion > b.confVersion || a.rangeVersion > b.rangeVersion;
const describe = ({ confVersion, rangeVersion }: Epoch): string => `(${confVersion}, ${rangeVersion})`;
