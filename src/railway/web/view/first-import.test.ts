import { expect, it, vi } from 'vitest';
import { Cluster } from '../../../../test/sim/cluster.js';
import { lineEntry, publish, RUN } from '../../../../test/sim/sample-commands.js';
import { connect } from '../../../../test/sim/split-world.js';
import { NodeClock } from '../../../../test/sim/virtual-clock.js';
import { silentLogger } from '../../../env/env.js';
import { SearchView } from './view.js';

it('loads the first timetable within seconds, although it started on an empty cluster', async () => {
  const cluster = await Cluster.start({ seed: 1, nodes: 1, replicas: 1, ackQuorum: 1 });
  const railkv = await connect(cluster, 'gateway');
  const view = new SearchView({ railkv, clock: new NodeClock(cluster.time), log: silentLogger });
  await cluster.finish(view.start());
  const [group = 0] = await cluster.registerLines([lineEntry()]);
  await cluster.run(5_000);
  await cluster.execute(group, publish(cluster.time.nowMs, RUN, 5));
  await cluster.run(3_000);
  expect(view.status.dates).toBe(1);
});

it('rarely polls a withdrawn line, but finds a run that is published there without a registration', async () => {
  const cluster = await Cluster.start({ seed: 1, nodes: 1, replicas: 1, ackQuorum: 1 });
  const entry = lineEntry();
  const stations = (entry.stations ?? []).map((station) => ({ ...station, servedUntil: '2000-01-01' }));
  const [group = 0] = await cluster.registerLines([{ ...entry, stations }]);
  const railkv = await connect(cluster, 'gateway');
  const view = new SearchView({ railkv, clock: new NodeClock(cluster.time), log: silentLogger });
  await cluster.finish(view.start());
  await cluster.run(15_000);
  const polls = vi.spyOn(railkv.itineraries, 'availability');
  await cluster.run(20_000);
  expect(polls).toHaveBeenCalledTimes(2);
  await cluster.execute(group, publish(cluster.time.nowMs, RUN, 5));
  await cluster.run(13_000);
  expect(view.status.dates).toBe(1);
  expect(view.timetable?.index.suggest(stations[0]!.code!)).not.toEqual([]);
});
