import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../../env/seeded-random.js';
import { PASSENGER_KEY, PassengerIds } from './passenger-ids.js';
import { memoryKv } from './testing/memory-kv.js';

describe('the passenger ids of order services', () => {
  it('are equal in two processes that create the key concurrently, and neither stores a number or the secret', async () => {
    const kv = memoryKv();
    const [one, other] = await Promise.all(
      ['E12345678', 'e 1234 5678'].map((typed, seed) =>
        new PassengerIds(kv, seededRandom(seed + 1), 'hidden').of([typed], {}),
      ),
    );
    expect(one).toEqual(other);
    expect([...kv.keys.keys()]).toEqual([PASSENGER_KEY]);
    expect(String(kv.keys.get(PASSENGER_KEY))).not.toMatch(/E12345678|hidden/);
  });

  it('are refused by a process with another secret, until the operator deletes the recorded key', async () => {
    const kv = memoryKv();
    await new PassengerIds(kv, seededRandom(1)).of(['E12345678'], {});
    const changed = new PassengerIds(kv, seededRandom(2), 'new');
    await expect(changed.of(['E12345678'], {})).rejects.toMatchObject({ reason: 'SERVICES_AWAY' });
    expect(changed.faults()).toMatchObject([{ kind: 'passenger-key-differs' }]);
    await kv.delete(PASSENGER_KEY);
    expect(await changed.of(['E12345678'], {})).toHaveLength(1);
    expect(changed.faults()).toEqual([]);
  });

  it('are refused if the recorded key is corrupt, which is not overwritten', async () => {
    const kv = memoryKv();
    await kv.put(PASSENGER_KEY, 'oops');
    await expect(new PassengerIds(kv, seededRandom(1)).of(['E12345678'], {})).rejects.toThrow(PASSENGER_KEY);
    expect(String(kv.keys.get(PASSENGER_KEY))).toBe('oops');
  });

  it('need one to five valid numbers, and an error names the position but not the number', async () => {
    const ids = new PassengerIds(memoryKv(), seededRandom(1));
    for (const count of [0, 6])
      await expect(ids.of(Array<string>(count).fill('E12345678'), {})).rejects.toThrow('send 1 to 5');
    const invalid = ids.of(['E12345678', 'E8765432!'], {});
    await expect(invalid).rejects.toMatchObject({ reason: 'INVALID_REQUEST', metadata: { index: '1' } });
    await expect(invalid).rejects.not.toThrow('8765432');
  });
});
