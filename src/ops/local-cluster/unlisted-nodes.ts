/** Finds the members of a cluster that its file does not list, in the membership that the listed nodes keep beside their stores. */
import { join } from 'node:path';
import { clusterKnownAt, type KnownCluster } from '../../server/main/known-cluster.js';
import type { ClusterPaths } from './data-directory.js';

export interface Member {
  readonly id: string;
  readonly client: string;
}

/** Returns none if a listed node had another address, because the file may then describe another cluster than the data. */
export function unlistedNodes(places: ClusterPaths, listed: readonly Member[]): Member[] {
  const [latest] = listed
    .flatMap(({ id }) => [places.directoryOf(id), join(places.directoryOf(id), id)]) // A joined node's store is one level down.
    .flatMap((store) => membershipAt(store) ?? [])
    .sort((a, b) => b.revision - a.revision);
  const members = (latest?.nodes ?? []).map(({ nodeId, clientAddress }) => ({
    id: nodeId,
    client: clientAddress,
  }));
  const addresses = new Map(listed.map(({ id, client }) => [id, client]));
  if (members.some(({ id, client }) => (addresses.get(id) ?? client) !== client)) return [];
  return members.filter(({ id }) => !addresses.has(id));
}

function membershipAt(store: string): KnownCluster | undefined {
  try {
    return clusterKnownAt(store);
  } catch {
    return undefined; // The node may run as another user.
  }
}
