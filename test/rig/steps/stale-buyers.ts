/**
 * Clients that looked up a line's route before it was split. All their later look-ups are refused, so they can learn the new
 * routes only from a refused purchase. Every purchase must still succeed.
 */

import type { ClientTransport } from '../../../src/client/client-transport.js';
import { connectOver } from '../../../src/client/connect.js';
import { GrpcTransport } from '../../../src/client/grpc/grpc-transport.js';
import { nodeEnv } from '../../../src/client/grpc/node-env.js';
import { RailkvError } from '../../../src/client/index.js';
import type { pb } from '../../../src/proto/index.js';
import { PLACEMENT } from '../../../src/proto/services.js';
import { describeFailure, type Entry, hasFailed } from '../history.js';
import { Buyer } from '../load/buyer.js';
import type { Journey } from '../load/plan.js';
import { purchase } from '../load/purchases.js';
import type { Stage } from '../stage.js';

const BUYERS = 8;

/** A transport that refuses route look-ups while `blind` is set. It also counts the stale-epoch refusals that its client receives. */
class BlindTransport {
  blind = false;
  /** The number of route look-ups that were refused while `blind` was set. */
  lookups = 0;
  /** The number of commands that a group refused with a response that lists its current key ranges. */
  refusals = 0;
  readonly transport: ClientTransport;

  constructor(inner: ClientTransport) {
    const lookUps: ReadonlySet<string> = new Set([PLACEMENT.getRoutes.path, PLACEMENT.getCluster.path]);
    this.transport = {
      unary: (address, method, request, attempt) => {
        if (!this.blind || !lookUps.has(method.path)) return inner.unary(address, method, request, attempt);
        this.lookups += 1;
        return Promise.reject(new RailkvError('UNREACHABLE', 'this client may look nothing up'));
      },
      serverStream: (address, method, request, attempt) =>
        inner.serverStream(address, method, request, attempt),
      stream: (address, method, events, metadata) =>
        inner.stream(
          address,
          method,
          {
            opened: () => events.opened(),
            drained: () => events.drained(),
            closed: (error) => events.closed(error),
            message: (message) => {
              const { outcomes } = message as pb.OutcomeBatch.$Properties;
              this.refusals += (outcomes ?? []).filter(isStale).length;
              events.message(message);
            },
          },
          metadata,
        ),
      close: () => inner.close(),
    };
  }
}

const isStale = ({ failure }: pb.Outcome.$Properties): boolean => failure?.reason === 'EPOCH_STALE';

/**
 * Connects buyers that cache the routes of the `known` trains by buying a ticket on each.
 * @returns the function that lets each buy a ticket on the given trains, and checks how it has learned their new routes
 */
export async function staleBuyers(
  stage: Stage,
  name: string,
  known: readonly Journey[],
): Promise<(journeys: readonly Journey[]) => Promise<void>> {
  const clients = await Promise.all(
    Array.from({ length: BUYERS }, async (_, at) => {
      const [caller, link] = [`${name}-${at}`, new BlindTransport(new GrpcTransport({}))];
      const railkv = await connectOver(link.transport, nodeEnv(), {
        seeds: stage.cluster.nodes.seeds,
        caller,
      });
      const write = (entry: Entry): void => stage.record([entry]);
      return { link, railkv, caller, patienceMs: 0, pending: new Set<Entry>(), write };
    }),
  );
  let number = 0;
  const buyAll = async (journeys: readonly Journey[]): Promise<void> => {
    const buying = clients.flatMap((client) =>
      journeys.map((journey) =>
        purchase(new Buyer(`${name}-${number++}`, client), {
          kind: 'purchase',
          journey,
          passengers: 1,
          ending: 'buy',
        }),
      ),
    );
    stage.report((await Promise.all(buying)).filter(hasFailed).map(describeFailure));
  };
  await buyAll(known);
  for (const { link } of clients) Object.assign(link, { blind: true, refusals: 0 });
  return async (journeys) => {
    await buyAll(journeys);
    await Promise.all(clients.map(({ railkv }) => railkv.close()));
    stage.check(
      `${BUYERS} clients with the routes of before the split bought tickets of ${journeys.length} trains; each was refused as stale first, and looked nothing up`,
      clients.every(({ link }) => link.refusals > 0 && link.lookups === 0),
    );
  };
}
