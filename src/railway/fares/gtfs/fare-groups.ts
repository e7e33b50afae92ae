/**
 * Reads the areas and the networks of GTFS-Fares v2, which group stops and routes, and compares their ids between the files.
 * A mistyped id makes a rule match nothing, so that a more general rule would price its journeys.
 */
import type { FeedSource } from '../../timetable/feed-source.js';
import { type NoPrice, readFareFile, type UnknownIds } from './fare-rules.js';

export interface Groups {
  /** Returns the groups of a stop or a route, or the empty id if it has none. */
  of(member: string): readonly string[];
  /** Returns why a group that a rule names may have further members. */
  doubtOfGroup(id: string, at: string): NoPrice | undefined;
  /** Returns why members may be in any group. Call it after `doubtOfGroup` has been called for every rule. */
  doubtsOfMembers(): ReadonlyMap<string, NoPrice>;
}

const AREAS = {
  group: 'area_id',
  member: 'stop_id',
  groups: 'areas.txt',
  members: 'stops.txt',
  links: 'stop_areas.txt',
};
const NETWORKS = {
  group: 'network_id',
  member: 'route_id',
  groups: 'networks.txt',
  members: 'routes.txt',
  links: 'route_networks.txt',
};

export const readAreas = (feed: FeedSource, unknown: UnknownIds): Promise<Groups> =>
  readGroups(feed, AREAS, unknown);

export const readNetworks = (feed: FeedSource, unknown: UnknownIds): Promise<Groups> =>
  readGroups(feed, NETWORKS, unknown);

async function readGroups(feed: FeedSource, files: typeof AREAS, unknown: UnknownIds): Promise<Groups> {
  const listed = new Set<string>();
  for await (const row of readFareFile(feed, files.groups, { required: [files.group] }))
    listed.add(row.get(files.group));
  const parents = new Map<string, string>();
  const groupsOf = new Map<string, string[]>();
  for await (const row of readFareFile(feed, files.members, { required: [files.member] })) {
    parents.set(row.get(files.member), row.get('parent_station'));
    // routes.txt may give a network in place of route_networks.txt.
    const network = files === NETWORKS ? row.get(files.group) : '';
    if (network !== '') groupsOf.set(row.get(files.member), [network]);
  }
  const used = new Set([...groupsOf.values()].flat());
  const incomplete = new Map<string, NoPrice>();
  const unlisted: { readonly id: string; readonly member: string; readonly at: string }[] = [];
  const linked = new Map<string, string[]>();
  for await (const row of readFareFile(feed, files.links, { required: [files.group, files.member] })) {
    const [id, member, at] = [row.get(files.group), row.get(files.member), `${files.links}:${row.line}`];
    used.add(id);
    linked.getOrInsert(member, []).push(id);
    if (!parents.has(member))
      incomplete.getOrInsert(id, unknown.add(at, files.member, member, files.members));
    else if (listed.size > 0 && !listed.has(id)) unlisted.push({ id, member, at });
  }
  for (const [member, ids] of linked) groupsOf.set(member, ids);
  // A platform that has no areas of its own is in the areas of its station.
  const ownerOf = (member: string): string => (groupsOf.has(member) ? member : parents.get(member) || member);
  const named = new Set<string>();
  return {
    of: (member) => groupsOf.get(ownerOf(member)) ?? [''],
    doubtOfGroup(id, at) {
      if (id === '') return undefined;
      named.add(id);
      if (used.has(id)) return incomplete.get(id);
      if (!listed.has(id))
        return unknown.add(at, files.group, id, listed.size > 0 ? files.groups : files.links);
      // One group may have no members. If none has any, the file of members was lost.
      return used.size === 0
        ? unknown.add(at, files.group, id, `${files.links}, which has no rows`)
        : undefined;
    },
    doubtsOfMembers() {
      // An id on which a rule and its members agree is clear, even if it is not listed.
      const doubts = new Map(
        unlisted
          .filter(({ id }) => named.size > 0 && !named.has(id))
          .map(({ id, member, at }) => [member, unknown.add(at, files.group, id, files.groups)]),
      );
      for (const member of parents.keys()) {
        const inherited = doubts.get(ownerOf(member));
        if (inherited !== undefined) doubts.set(member, inherited);
      }
      return doubts;
    },
  };
}
