/** Tests that separate trains lose no rides as false portions, and that a new rule changes no run that is published. */
import { describe, expect, it } from 'vitest';
import type { RunPlan } from '../../src/client/index.js';
import { findSharedSeats } from '../../src/health/doctor/shared-seats.js';
import { describeRunKey } from '../../src/railway/timetable/publish/published-runs.js';
import { DEFAULTS } from '../../src/railway/timetable/testing/feeds.js';
import { limitedTo, type Section } from '../../src/rules/trains/shared-seats.js';
import { type Feed, planOf, RailwayInMemory } from './railway-in-memory.js';

const feedOf = (numbers: readonly string[], ...calls: string[]): Feed => ({
  trips: calls.map((each, at) => ({ id: `t${at}`, number: numbers[at % numbers.length]!, calls: each })),
});
const HOURLY = [600, 660, 720].map((minute) => `A ${minute}, C ${minute + 30}`);
const CATEGORY = feedOf(
  ['R'],
  'A 300, G 330, C 360, D 363, E 370',
  'B 310, H 340, C 359, D 362, F 366',
  ...HOURLY,
);
const TRUNK = feedOf([''], 'P 470, A 480, B 485, C 490, D 495', 'Q 472, A 480, B 485, C 490, E 496');
const DIVIDING = ['A 480, B 540, C 600, D 660', 'A 480, B 540, C 600, E 670'];
const COUPLED = feedOf(['843', '853'], ...DIVIDING);
const UNCHANGED = { published: 0, differing: [], offSale: [], cancelled: [], ambiguous: [], conflicts: [] };

describe('two trains are on sale from end to end', () => {
  it.each<[string, Feed]>([
    ['with a name that many trains share', CATEGORY],
    [
      'with such a name, if one starts shortly before the other ends',
      feedOf(['R'], 'G 330, C 360, D 363', 'C 361, D 364, F 370', ...HOURLY),
    ],
    ['without numbers, on a short common section', TRUNK],
    [
      'that share their first two calls by chance',
      feedOf(['21', '18'], 'A 480, B 491, C 530', 'A 480, B 491, D 540'),
    ],
    ['that meet twice by chance', feedOf(['21', '18'], 'A 480, B 500, D 600', 'A 480, C 540, D 600')],
    [
      'without numbers, in different blocks',
      { trips: feedOf([''], ...DIVIDING).trips.map((trip) => ({ ...trip, block: trip.id })) },
    ],
    [
      'of a metro',
      { ...feedOf([''], ...DIVIDING), files: { 'routes.txt': 'route_id,route_type\nmain,1\n' } },
    ],
  ])('%s', async (_, feed) => {
    const railway = new RailwayInMemory();
    const importFeed = () => railway.import(feed, { modes: ['rail', 'metro'] });
    expect(await importFeed()).toMatchObject({ published: feed.trips.length, shared: [] });
    expect(await importFeed()).toMatchObject({ ...UNCHANGED, shared: [] });
    expect((await findSharedSeats(railway.client.tickets, ['main'], DEFAULTS.nowMs, {})).findings).toEqual(
      [],
    );
  });

  it('if each moves to the times that another has had', async () => {
    const series = (first: number): Feed =>
      feedOf(
        ['1', '3'],
        ...[first, first + 10].map((minute) => `A ${minute}, B ${minute + 40}, C ${minute + 80}`),
      );
    const railway = new RailwayInMemory();
    await railway.import(series(480));
    expect(await railway.import(series(490))).toMatchObject({ differing: { length: 2 }, shared: [] });
  });
});

it('finds portions by their times although they have a name that many trains share', async () => {
  const { shared } = await new RailwayInMemory().import(
    feedOf(['R'], ...DIVIDING, ...HOURLY, 'A 900, C 930'),
  );
  expect(shared).toMatchObject([{ run: { train: 'R/t1' }, outcome: 'shortened' }]);
});

describe('a run that release 0.10 has published', () => {
  const later = ({ stops }: RunPlan): Partial<RunPlan> => ({
    stops: stops.map((stop) => ({
      ...stop,
      arrivalS: stop.arrivalS + 600,
      departureS: stop.departureS + 600,
    })),
  });
  const ownCoach = ({ coaches }: RunPlan): Partial<RunPlan> => ({ coaches: [{ ...coaches[0]!, number: 9 }] });

  /** Publishes every train whole, except that the second sells only `section`, and returns that run's name. */
  async function publishedBefore(feed: Feed, section?: Section): Promise<[RailwayInMemory, string]> {
    const railway = new RailwayInMemory();
    await railway.import(feed);
    const plans = [...(await planOf(feed)).runs()];
    for (const [at, plan] of plans.entries())
      railway.runs.set(describeRunKey(plan.run), {
        ...(at === 1 && section ? limitedTo(plan, section) : plan),
        source: 'timetable',
      });
    return [railway, describeRunKey(plans[1]!.run)];
  }

  describe.each<[string, Feed, Section | undefined, string]>([
    ['shortened for a shared name', CATEGORY, { from: 0, to: 2 }, 'shortened'],
    ['shortened for equal times', TRUNK, { from: 0, to: 1 }, 'shortened'],
    ['whole beside another portion', COUPLED, undefined, 'sold-twice'],
  ])('%s', (_, feed, section, outcome) => {
    it('is only reported', async () => {
      const [railway] = await publishedBefore(feed, section);
      expect(await railway.import(feed)).toMatchObject({ ...UNCHANGED, shared: [{ outcome }] });
    });

    it.each([
      ['retimed it', later],
      ['changed its coaches', ownCoach],
    ])('stays on sale if staff have %s', async (_change, change) => {
      const [railway, name] = await publishedBefore(feed, section);
      railway.amendByHand(name, change);
      expect(await railway.import(feed)).toMatchObject({ ...UNCHANGED, overridden: [name] });
    });
  });

  it('does not pass its shortened section on to new dates', async () => {
    const [railway] = await publishedBefore(TRUNK, { from: 0, to: 1 });
    await railway.import(TRUNK, { days: 2 });
    expect([railway.on()[1], railway.on('2026-12-02')[1]]).toEqual(['main t1: Q A', 'main t1: Q A B C E']);
  });

  it('stays whole once staff have reopened its stops', async () => {
    const [railway, name] = await publishedBefore(TRUNK, { from: 0, to: 1 });
    railway.amendByHand(name, ({ stops }) => ({
      stops: stops.map(({ boarding, alighting, ...stop }) => stop),
    }));
    expect(await railway.import(TRUNK)).toMatchObject({ ...UNCHANGED, shared: [] });
  });
});
