/** Tests that a linearizable search reads the catalogue at the same consistency level as the trains. */

import { expect, it } from 'vitest';
import { pb } from '../../src/proto/index.js';
import { PLACEMENT } from '../../src/proto/services.js';
import type { Message } from '../../src/raft/message.js';
import { Cluster } from '../sim/cluster.js';
import { OPERATOR } from '../sim/operators.js';
import { lineEntry } from '../sim/sample-commands.js';

let cluster: Cluster;

it('a node that lags behind group 0 names no stations until it has caught up', async () => {
  cluster = await Cluster.start({ seed: 1 });
  const behind = cluster.live().find((node) => node !== cluster.leaderOf(0))!;
  const replica = behind.running.core.host.get(0)!;
  const receive = replica.receive.bind(replica);
  replica.receive = (message: Message, sentMs: number) => {
    if (message.type !== 'app') receive(message, sentMs);
  };
  await cluster.registerLines([lineEntry()]);
  const stations = (lineEntry().stations ?? []).slice(0, 1).map(({ code }) => code ?? '');
  const ask = async (level: pb.ReadLevel) =>
    PLACEMENT.findStations.responseDeserialize(
      await behind.services.placement.findStations(
        OPERATOR,
        new pb.FindStationsRequest({ stations, level }),
        Number.POSITIVE_INFINITY,
      ),
    );
  const stale = await cluster.finish(ask(pb.ReadLevel.READ_LEVEL_STALE));
  expect(stale.stations[0]?.lines ?? []).toEqual([]);
  const linearizable = ask(pb.ReadLevel.READ_LEVEL_LINEARIZABLE);
  await cluster.run(1_000);
  replica.receive = receive;
  const found = await cluster.finish(linearizable);
  expect(found.stations[0]?.lines).toEqual([lineEntry().line]);
});
