import { describe, expect, it } from 'vitest';
import type { LineRegistration, RailkvClient, StationLines } from '../../client/index.js';
import { checkRailway } from './same-railway.js';

const line = (id: string, name: string, ...stations: readonly [string, string][]): LineRegistration => ({
  line: id,
  name,
  stations: stations.map(([code, called]) => ({ code, name: called })),
});

/** What a cluster answers in which these lines are registered. */
function knowing(...lines: readonly LineRegistration[]): RailkvClient {
  const stations = new Map(lines.flatMap((each) => each.stations.map((station) => [station.code, station])));
  const find = (asked: string): StationLines[] => {
    const found = [...stations.values()].filter(({ code, name }) => code === asked || name === asked);
    if (found.length === 0) return [{ asked, lines: [], near: [] }];
    return found.map((station) => ({
      asked,
      station,
      lines: lines
        .filter((each) => each.stations.some(({ code }) => code === station.code))
        .map((each) => each.line),
      near: [],
    }));
  };
  const tickets = {
    lines: () => Promise.resolve(lines.map((each) => ({ line: each.line, name: each.name, group: 2 }))),
    stations: (asked: readonly string[]) => Promise.resolve(asked.flatMap(find)),
  };
  return { tickets } as unknown as RailkvClient;
}

const VALLEY = line('1', 'Valley Line', ['1', 'Upper Mill'], ['2', 'Lower Mill'], ['3', 'Mouth']);

describe('a timetable', () => {
  it('of another railway with the same ids is rejected, showing both meanings of the ids', async () => {
    const island = line('1', 'Island Ring', ['1', 'Pier'], ['2', 'Lighthouse']);
    await expect(checkRailway(knowing(VALLEY), [island])).rejects.toMatchObject({
      reason: 'OTHER_RAILWAY',
      message: expect.stringMatching(
        /station 1 is Upper Mill in the cluster and Pier in the feed.*line 1 is Valley Line in the cluster and Island Ring/,
      ),
      details: { next: expect.stringContaining('--railway KEY'), metadata: { stations: '1, 2', lines: '1' } },
    });
  });

  it('of another railway is refused for its lines alone, though it shares a station', async () => {
    const coast = line('1', 'Coast Line', ['3', 'Mouth'], ['30', 'Bay'], ['31', 'Cape']);
    await expect(
      checkRailway(knowing(VALLEY), [{ ...coast, stations: coast.stations.slice(1) }]),
    ).rejects.toMatchObject({
      details: { metadata: { stations: '', lines: '1' } },
    });
  });

  it.each([
    [
      'with a station more',
      line('1', 'Valley Line', ['1', 'Upper Mill'], ['2', 'Lower Mill'], ['4', 'Quay']),
    ],
    [
      'with a station renamed',
      line('1', 'Valley Line', ['1', 'Upper Mill'], ['2', 'Lower Mill'], ['3', 'Harbour']),
    ],
    ['with other codes', line('1', 'The Valley', ['UM', 'Upper Mill'], ['LM', 'Lower Mill'])],
    ['with ids of its own', line('9', 'Far Away', ['90', 'Here'], ['91', 'There'])],
  ])('of a known railway, %s, is accepted', async (_what, next) => {
    await expect(checkRailway(knowing(VALLEY), [next])).resolves.toMatchObject({ lines: [] });
  });

  it('of a railway that renumbered its lines is accepted, and their possible former ids are returned', async () => {
    const next = line('7', 'Valley Line', ['1', 'UPPER MILL'], ['2', 'Lower Mill Central']);
    await expect(checkRailway(knowing(VALLEY), [next])).resolves.toMatchObject({ lines: ['1'] });
    const apart = { ...next, line: 'hill:7' };
    await expect(checkRailway(knowing(VALLEY), [apart], { railway: 'hill' })).resolves.toMatchObject({
      lines: [],
    });
  });

  it('that looks like another railway is accepted with --renamed', async () => {
    const island = line('1', 'Island Ring', ['1', 'Pier'], ['2', 'Lighthouse']);
    await expect(checkRailway(knowing(VALLEY), [island], { isRenamed: true })).resolves.toMatchObject({
      lines: [],
    });
  });

  it("with a renamed station returns the station's former name", async () => {
    const next = line('1', 'Valley Line', ['1', 'Upper Mill'], ['2', 'Lower Mill'], ['3', 'Harbour']);
    const { names } = await checkRailway(knowing(VALLEY), [next]);
    expect([...names]).toEqual([['3', 'Mouth']]);
  });

  it('is accepted by an empty cluster', async () => {
    await expect(checkRailway(knowing(), [VALLEY])).resolves.toMatchObject({ lines: [] });
  });
});
