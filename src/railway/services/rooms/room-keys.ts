/**
 * The plain keys of the waiting rooms, and the deletion of those of ended rooms. They begin with `railkv/`, so only the roles
 * `service` and `operator` can read them. Each room has these keys:
 * - `state`: the queue and the key that signs passes (queue-state.ts).
 * - `numbers`: a counter of the pass numbers that are left (pass-numbers.ts).
 * - `orders/HASH`: the reference of one buyer's order (order-claims.ts).
 */

import type { KvApi, RoomSettings, RoomSettingsList } from '../../../client/index.js';
import { serviceKey } from '../../../rules/cluster/service-records.js';

const PREFIX = serviceKey('rooms/');
const DELETIONS_AT_ONCE = 64;

/**
 * The prefix of a room's keys. It includes the creation time, because a serial can be reused after a restore: a cluster snapshot
 * can contain the keys of a room although its copy of the placement driver's state (group 0) does not contain that room.
 */
export const prefixOf = ({ serial, createdMs }: RoomSettings): string => `${PREFIX}${serial}-${createdMs}/`;

/** The first key after all keys with this prefix. '0' is the character after '/'. */
const endOf = (prefix: string): string => `${prefix.slice(0, -1)}0`;

/** Deletes the keys of all rooms that are not listed. A room that is newer than the list is left alone. */
export async function deleteEndedRooms(
  kv: Pick<KvApi, 'scan' | 'delete'>,
  { revision, rooms }: RoomSettingsList,
): Promise<void> {
  const listed = new Set(rooms.map(prefixOf));
  for (let from = PREFIX; ;) {
    const keys: string[] = [];
    for await (const { key } of kv.scan({
      from,
      to: endOf(PREFIX),
      limit: DELETIONS_AT_ONCE,
      read: 'session',
    }))
      keys.push(key);
    const [first] = keys;
    if (first === undefined) return;
    const [name = ''] = first.slice(PREFIX.length).split('/');
    const prefix = `${PREFIX}${name}/`;
    const hasEnded = Number.parseInt(name, 10) <= revision && !listed.has(prefix);
    const ended = hasEnded ? keys.filter((key) => key.startsWith(prefix)) : [];
    await Promise.all(ended.map((key) => kv.delete(key)));
    from = ended.length === 0 ? endOf(prefix) : `${ended.at(-1)}\0`;
  }
}
