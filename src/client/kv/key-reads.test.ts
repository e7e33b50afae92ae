import { expect, test } from 'vitest';
import { silentLogger } from '../../env/env.js';
import { seededRandom } from '../../env/seeded-random.js';
import { RailkvError } from '../../proto/errors.js';
import { Lifetime } from '../lifetime.js';
import { Deadline } from '../retry/deadline.js';
import { RouteCache } from '../routing/route-cache.js';
import { VirtualClock } from '../testing/virtual-clock.js';
import { KeyReads } from './key-reads.js';

test('a fallback concerns only the group that answered, although its route has left the cache', async () => {
  const clock = new VirtualClock();
  const warnings: string[] = [];
  const warn = (message: string) => void warnings.push(message);
  const env = { clock, random: seededRandom(1), log: silentLogger, warn };
  const reads = new KeyReads({ env, locks: new Set(), routes: new RouteCache() });
  const get = (key: string, group: number, hasQuorum: boolean) =>
    reads.at(key, undefined, new Deadline(clock, new Lifetime(), 5_000), (level) =>
      level === 'linearizable' && !hasQuorum
        ? Promise.reject(new RailkvError('NO_LEADER', `group ${group} has no leader`))
        : Promise.resolve({ route: { group }, level }),
    );

  expect(await get('a', 1, false)).toMatchObject({ result: { level: 'session' }, mark: { fallback: true } });
  expect(await get('z', 3, true)).toEqual({
    result: { route: { group: 3 }, level: 'linearizable' },
    mark: {},
  });
  await get('a', 1, false);
  expect(warnings).toEqual([expect.stringContaining('group 1 ')]);
});
