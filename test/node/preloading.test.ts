/** Tests on simulated nodes that runs are loaded and groups are woken before a sale opens, and that this changes no replicated state. */
import { describe, expect, it, vi } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { salesToWire } from '../../src/proto/placement-names.js';
import { runBucket } from '../../src/store/tickets/buckets.js';
import type { Cluster, ClusterOptions, SimNode } from '../sim/cluster.js';
import { purchase } from '../sim/sample-commands.js';
import { connect, runOf } from '../sim/split-world.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { EPOCH_MS } from '../sim/virtual-clock.js';

const [G1, G3, G5] = [runOf('G1'), runOf('G3'), runOf('G5', '2026-12-03')];
const OPENS_MS = EPOCH_MS + 200_000;

let cluster: Cluster;
let group: number;
let railway: RailkvClient;

async function start(options: Partial<ClusterOptions> = {}): Promise<void> {
  ({ cluster, group } = await trainOnSale(options, 5, [G1, G3, G5]));
  railway = await connect(cluster, 'railway');
}

const replicaOn = (node: SimNode) => node.running.core.registry.tickets(group)!.replica;
const runUntil = (wallMs: number): Promise<void> => cluster.run(wallMs - EPOCH_MS - cluster.time.nowMs);
const onEach = <T>(value: T): T[] => [value, value, value];
const asleep = (): boolean[] => cluster.live().map((node) => replicaOn(node).asleep);

/** The trains that each node can sell without reading from disk. */
const loaded = (): string[][] =>
  cluster
    .live()
    .map((node) =>
      [G1, G3, G5]
        .filter(
          ({ line, train, date }) =>
            replicaOn(node).machine.state.runs.peek(runBucket(line, train, date))?.table,
        )
        .map(({ train }) => train),
    );

function startPreloaders(): void {
  for (const node of cluster.live()) node.running.core.preloader.start();
}

async function emptyCachesAt(wallMs: number): Promise<void> {
  await runUntil(wallMs);
  for (const node of cluster.live()) node.running.core.cache.trim(0);
}

const replicated = () =>
  cluster.live().map((node) => {
    const { machine, state, term, applied, raft } = replicaOn(node);
    machine.flush();
    return {
      term,
      commit: raft.commit,
      applied: applied.index,
      digest: state.digest(),
      placement: node.running.core.view.revision,
    };
  });

describe('before a sale opens', () => {
  it.each([1, 2, 3])('warming changes no replicated state (seed %i)', async (seed) => {
    await start({ seed });
    await cluster.execute(group, purchase(cluster.time.nowMs, 'earlier', { run: G1 }));
    await cluster.finish(railway.tickets.setSaleTimes(G1, { opensMs: OPENS_MS }));
    await runUntil(OPENS_MS - 120_000);
    for (const node of cluster.live()) node.kill();
    await cluster.finish(Promise.all(cluster.nodes.map((node) => node.start())));
    await emptyCachesAt(OPENS_MS - 50_000);
    const before = replicated();
    startPreloaders();
    await runUntil(OPENS_MS - 40_000);
    expect([loaded(), asleep()]).toEqual([onEach([]), onEach(true)]);
    await runUntil(OPENS_MS);
    expect([loaded(), asleep()]).toEqual([onEach(['G1']), onEach(false)]);
    await runUntil(OPENS_MS + 20_000);
    expect(asleep()).toEqual(onEach(true));
    expect(replicated()).toEqual(before);
  });

  it("follows a change of the sale times, and each stop's own opening", async () => {
    await start();
    startPreloaders();
    await cluster.run(5_000);
    const laterMs = OPENS_MS + 90_000;
    await cluster.finish(
      railway.tickets.setSaleTimes(G3, { opensMs: [OPENS_MS, laterMs, laterMs, laterMs] }),
    );
    for (const opensMs of [OPENS_MS, laterMs]) {
      await emptyCachesAt(opensMs - 60_000);
      expect((await cluster.finish(railway.cluster.describe())).nextOpeningMs).toBe(opensMs);
      await runUntil(opensMs);
      expect(loaded()).toEqual(onEach(['G3']));
    }
  });

  it('reads no run to find the openings, unless only some of its stops have opened', async () => {
    await start();
    const laterMs = OPENS_MS + 90_000;
    await cluster.finish(railway.tickets.setSaleTimes(G1, { opensMs: laterMs }));
    await cluster.finish(
      railway.tickets.setSaleTimes(G3, { opensMs: [EPOCH_MS, laterMs, laterMs, laterMs] }),
    );
    await cluster.run(5_000);
    const read = vi.spyOn(replicaOn(cluster.live()[0]!).machine.state.runs, 'saleTimesOf');
    startPreloaders();
    await emptyCachesAt(laterMs - 60_000);
    expect(read.mock.calls).toEqual([[runBucket(G3.line, G3.train, G3.date)]]);
    await runUntil(laterMs);
    expect(loaded()).toEqual(onEach(['G1', 'G3']));
  });

  it('loads the runs of a waiting room', async () => {
    await start();
    startPreloaders();
    await cluster.finish(railway.operations.setSettings({ sales: salesToWire('paid') }));
    await cluster.finish(
      railway.rooms.create({ id: 'spring', date: G1.date, opensMs: OPENS_MS, endsMs: OPENS_MS + 600_000 }),
    );
    await emptyCachesAt(OPENS_MS - 60_000);
    await runUntil(OPENS_MS);
    expect([loaded(), asleep()]).toEqual([onEach(['G1', 'G3']), onEach(false)]);
  });

  it('stops loading when half of the cache is used', async () => {
    await start({ limits: { cacheBytesMax: 1_024 } });
    startPreloaders();
    for (const run of [G1, G3, G5])
      await cluster.finish(railway.tickets.setSaleTimes(run, { opensMs: OPENS_MS }));
    await emptyCachesAt(OPENS_MS - 60_000);
    await runUntil(OPENS_MS);
    expect(loaded()).toEqual(onEach(['G1']));
  });
});
