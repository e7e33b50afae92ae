import { describe, expect, test } from 'vitest';
import { RailkvError } from '../../proto/errors.js';
import { plainKey, SPACE_PLAIN } from '../../proto/keys.js';
import { PLACEMENT } from '../../proto/services.js';
import { type TestClient, testClient } from '../testing/test-client.js';

const GROUP_OF = { a: 1, z: 2 } as const;

/** Returns a client that has used both halves of a split, while every lookup still returns the route from before the split. */
async function afterUnrecordedSplit(): Promise<TestClient> {
  const client = await testClient();
  const { cluster, railkv, run } = client;
  const parent = cluster.group(1).route;
  cluster.answer(PLACEMENT.getRoutes, () => ({ revision: 1, routes: [parent] }));
  cluster.addGroup(1, Uint8Array.of(SPACE_PLAIN), plainKey('g'), 'n1');
  cluster.addGroup(2, plainKey('g'), Uint8Array.of(SPACE_PLAIN + 1), 'n1');
  for (const half of cluster.groups.values())
    half.route = { ...half.route, epoch: { confVersion: 1, rangeVersion: 2 } };
  for (const key of ['a', 'z']) await run(railkv.kv.put(key, 'x'));
  return client;
}

const lookups = ({ cluster }: TestClient): number =>
  cluster.calls.filter(({ path }) => path === PLACEMENT.getRoutes.path).length;

describe.each([
  ['a', 'z'],
  ['z', 'a'],
] as const)('while lookups return the route from before a split, a write of %s', (key, other) => {
  test('succeeds after the routes have expired, and caches both halves again', async () => {
    const client = await afterUnrecordedSplit();
    const { clock, cluster, railkv, run } = client;
    await clock.advance(12 * 60_000);
    const before = lookups(client);
    for (const each of [key, other, key]) {
      await run(railkv.kv.put(each, 'y'));
      expect(cluster.commands.at(-1)?.routed.group).toBe(GROUP_OF[each]);
    }
    expect(lookups(client) - before).toBe(1);
  });

  test('succeeds after its own route was discarded, although the other half is still cached', async () => {
    const { cluster, railkv, run } = await afterUnrecordedSplit();
    cluster.intercept((_, attempt) =>
      attempt === 0 ? new RailkvError('EPOCH_STALE', 'the group is being split') : 'execute',
    );
    await run(railkv.kv.put(key, 'y'));
    expect(cluster.commands.at(-1)?.routed.group).toBe(GROUP_OF[key]);
  });
});
