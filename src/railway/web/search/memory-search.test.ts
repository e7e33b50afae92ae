import { afterEach, describe, expect, it, vi } from 'vitest';
import { CLIENTS } from '../../../../test/sim/network.js';
import { SearchWorld } from '../../../../test/web/search-world.js';
import { RailkvError } from '../../../client/index.js';
import { LineRuns } from './line-runs.js';
import { MemorySearch } from './memory-search.js';

const FIRST_SEED = Number(process.env.PROPERTY_SEED ?? 1);
const QUERY = { from: 'A', to: 'C', date: '2026-12-05' };

let world: SearchWorld;
afterEach(() => world.sim.cluster.shutDown());

/** Makes every kind of change in a random order, and compares the gateway with the nodes after each. */
async function explore(seed: number): Promise<void> {
  world = await SearchWorld.start(seed);
  for (const [name, change] of world.random.shuffled(world.changes())) {
    const queries = await change();
    await world.sleep(1_500);
    for (const query of [...queries, world.query()]) {
      await world.warm(query);
      const { fromMemory, fromNodes } = await world.bothResults(query);
      expect(fromMemory, `seed ${seed}, after ${name}: ${JSON.stringify(query)}`).toEqual(fromNodes);
    }
  }
}

it.each([0, 1, 2].map((at) => FIRST_SEED + at))(
  'gives the results of direct reads through every kind of change: seed %i',
  explore,
);

it('finds a planted bug that leaves a cancelled train on sale', async () => {
  const { update } = LineRuns.prototype;
  vi.spyOn(LineRuns.prototype, 'update').mockImplementation(function (this: LineRuns, state, scheduleOf) {
    return state.cancelled !== undefined || update.call(this, state, scheduleOf);
  });
  await expect(explore(1)).rejects.toThrow('after a cancellation');
});

describe('a gateway', () => {
  const seatsOf = ({ offers }: Awaited<ReturnType<SearchWorld['sim']['sales']['search']>>) =>
    offers.flatMap(({ classes }) => classes).reduce((sum, { seatsLeft }) => sum + seatsLeft, 0);
  const spies = (name: 'queryLine' | 'readAvailability') =>
    world.sim.cluster.nodes.map((node) => vi.spyOn(node.services.tickets, name));

  async function keepSearching(forMs: number): Promise<void> {
    for (let ms = 0; ms < forMs; ms += 250) {
      await world.sim.sales.search(QUERY);
      await world.sleep(250);
    }
  }

  it('asks the nodes for no line once it is warm, wakes no group, and sends nothing while it is idle', async () => {
    world = await SearchWorld.start(1);
    await keepSearching(30_000);
    const [lines, polls] = [spies('queryLine'), spies('readAvailability')];
    await keepSearching(2_000);
    expect(lines.flatMap(({ mock }) => mock.calls)).toEqual([]);
    const [route] = await world.sim.railway.cluster.routes({ lines: ['east'] });
    expect(world.sim.cluster.nodes.map((node) => node.replica(route!.group)?.asleep)).toEqual([
      true,
      true,
      true,
    ]);
    expect(polls.flatMap(({ mock }) => mock.calls)).not.toEqual([]);
    for (const spy of polls) spy.mockClear();
    await world.sleep(10_000);
    expect(polls.flatMap(({ mock }) => mock.calls)).toEqual([]);
  });

  it('reports an age that covers a sale that it has not seen, whichever node is cut off from the others', async () => {
    world = await SearchWorld.start(1);
    const { cluster, sales, railway, gateway } = world.sim;
    for (const { id } of cluster.nodes) {
      await keepSearching(3_000);
      const before = await sales.search(QUERY);
      for (const other of cluster.nodes) if (other.id !== id) cluster.network.cut(id, other.id);
      await railway.tickets.buy({
        offer: before.offers[0]!,
        class: 'second',
        passengers: [id],
        timeoutMs: 30_000,
      });
      const soldMs = gateway.clock.monotonicMs();
      for (
        let list = await sales.search(QUERY);
        seatsOf(list) === seatsOf(before);
        list = await sales.search(QUERY)
      ) {
        expect(list.ageMs).toBeGreaterThanOrEqual(gateway.clock.monotonicMs() - soldMs);
        expect(list.ageMs).toBeLessThan(6_500);
        await world.sleep(100);
      }
      cluster.network.heal();
    }
  });

  it('names the lines that it cannot reach, and does not show their old seats', async () => {
    world = await SearchWorld.start(1, { replicas: 1, ackQuorum: 1 });
    const { cluster, sales, railway } = world.sim;
    await keepSearching(3_000);
    const [east] = await railway.cluster.routes({ lines: ['east'] });
    const [west] = await railway.cluster.routes({ lines: ['west'] });
    const [line, route] =
      east!.replicas[0]!.nodeId === cluster.leaderOf(0)?.id ? ['west', west] : ['east', east];
    cluster.network.cut(CLIENTS, route!.replicas[0]!.nodeId);
    await world.sleep(1_000);
    const { unanswered, offers } = await sales.search(QUERY);
    expect(unanswered).toContain(line);
    expect(offers.map(({ run }) => run.line)).not.toContain(line);
  });

  it('reads each line while the nodes are too old for its polls', async () => {
    world = await SearchWorld.start(1);
    for (const spy of spies('readAvailability'))
      spy.mockRejectedValue(new RailkvError('NOT_IMPLEMENTED', 'old'));
    await keepSearching(2_000);
    const { offers } = await world.sim.railway.tickets.search(QUERY);
    expect((await world.sim.sales.search(QUERY)).offers.map(({ run }) => run)).toEqual(
      offers.map(({ run }) => run),
    );
  });

  it('loads a date that has more runs than a page, and leaves a run with over 64 stops to the nodes', async () => {
    world = await SearchWorld.start(1);
    const publish = (train: string, stations: string) =>
      world.publish({ line: 'east', train, date: QUERY.date }, [...stations], 36_000);
    await Promise.all(Array.from({ length: 270 }, (_, at) => publish(`X${at}`, 'AC')));
    await world.warm(QUERY);
    const { fromMemory, fromNodes } = await world.bothResults(QUERY);
    expect(fromMemory.direct).toEqual(fromNodes.direct);
    await publish('ring', `AC${'BD'.repeat(32)}`);
    await world.sleep(1_500);
    expect(await world.memory.offers(QUERY)).toBeUndefined();
  });

  it('stays within its memory, and replaces the dates that are not searched any more', async () => {
    world = await SearchWorld.start(1);
    const later = { ...QUERY, date: '2026-12-20' };
    await Promise.all(
      world.runs.map(({ line }, at) =>
        world.publish({ line, train: `L${at}`, date: later.date }, ['A', 'C'], 36_000),
      ),
    );
    await world.warm(QUERY);
    const bytesMax = 1.2 * world.memory.bytes;
    world.memory = new MemorySearch(world.sim.gateway, async () => [], bytesMax);
    await world.warm(QUERY);
    await world.sleep(60_000);
    await world.warm(later);
    expect(world.memory.bytes).toBeLessThanOrEqual(bytesMax);
    expect(await world.memory.offers(QUERY)).toBeUndefined();
  });
});
