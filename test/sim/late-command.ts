/** Checks whether a group rejects as expired a command that was just sent with a correct clock. */
import type { RailkvClient } from '../../src/client/index.js';
import type { RunKey } from '../../src/client/types/ticket-types.js';
import { RailkvError } from '../../src/proto/errors.js';
import { formatOrderReference } from '../../src/rules/orders/order-reference.js';
import type { Cluster } from './cluster.js';
import { runs } from './workload/timetable.js';
import type { World } from './world.js';

const TIME_BACK_WITHIN_MS = 10_000;

/** Checks, once all clocks are correct again, that no group rejects a fresh command as expired. */
export async function checkGroupTimes(world: World, cluster: Cluster): Promise<void> {
  const client = await cluster.finish(world.connect('timekeeper'));
  const endMs = world.nowMs + TIME_BACK_WITHIN_MS;
  for (const run of runs())
    while (await cluster.finish(isLate(client, run)))
      if (world.nowMs >= endMs)
        world.fail('GroupTimeComesBack', `${run.train} ${run.date}: a command is late that was just sent`);
}

/** Settles an order that does not exist. That changes nothing, but it goes through the Raft log like every other command. */
async function isLate(client: RailkvClient, run: RunKey): Promise<boolean> {
  try {
    await client.tickets.settle(formatOrderReference({ ...run, orderId: 'never-made' }));
    return false;
  } catch (error) {
    // An error without a request id is the result of `settle` (the order's outcome is unknown), not a rejection of the command.
    const refused = error instanceof RailkvError && error.metadata.requestId !== undefined;
    return refused && error.reason === 'REQUEST_EXPIRED';
  }
}
