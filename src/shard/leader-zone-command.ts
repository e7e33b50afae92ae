/** Applies group 0's command that sets or clears a preferred zone for leaders. It is deterministic and accepts any input. */
import { compareText } from '../env/sorted.js';
import type { pb } from '../proto/index.js';
import { COMPONENT_BYTES_MAX } from '../proto/keys.js';
import { isShared } from '../rules/cluster/line-ranges.js';
import type { PlacementAnswer } from './placement-answer.js';
import { isText, type PlacementRefusal, refuse } from './placement-check.js';
import type { PlacementState } from './placement-state.js';

export function setLeaderZone(state: PlacementState, asked: pb.SetLeaderZoneRequest): PlacementAnswer {
  const { line, zone } = asked;
  const refusal = check(state, line, zone);
  if (refusal !== undefined) return refusal;
  state.setLeaderZone(line, zone);
  return { kind: 'noted', revision: state.head.revision };
}

function check(state: PlacementState, line: string, zone: string): PlacementRefusal | undefined {
  if (!state.bootstrapped)
    return refuse('NO_LEADER', 'the placement driver is not initialized yet: try again shortly');
  if (!isText(line, COMPONENT_BYTES_MAX) || !isText(zone, COMPONENT_BYTES_MAX))
    return refuse(
      'INVALID_REQUEST',
      `a line and a zone must be printable, and have at most ${COMPONENT_BYTES_MAX} bytes`,
    );
  if (line !== '' && state.catalogue.line(line) === undefined)
    return refuse('LINE_NOT_FOUND', `the cluster has no line ${line}`);
  const shared =
    line === '' || zone === ''
      ? undefined
      : state.view.groupsForLine(line).find(({ range }) => isShared(range));
  if (shared !== undefined)
    return refuse(
      'INVALID_REQUEST',
      `line ${line} is in the shared group ${shared.group}, which has one leader for all its lines: first give the line its own group with railkv line isolate`,
    );
  const members = state.view.nodes().filter((node) => node.state !== 'removed');
  const zones = [...new Set(members.flatMap(({ labels }) => labels.get('zone') || []))].sort(compareText);
  if (zone === '' || zones.includes(zone)) return undefined;
  const known = zones.length === 0 ? '' : `choose one of ${zones.join(', ')}, or `;
  return refuse(
    'INVALID_REQUEST',
    `no node is in zone ${zone}: ${known}set a node's zone with railkv node label`,
  );
}
