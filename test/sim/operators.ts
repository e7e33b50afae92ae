/** Sends an administrator's requests to the placement driver on the leader of group 0, and retries while there is no leader. */

import { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import type { Caller } from '../../src/proto/principal.js';
import type { OperationsService } from '../../src/server/node-api.js';
import type { Cluster } from './cluster.js';

export const OPERATOR: Caller = { id: 'operator', role: 'operator' };
const PASSING = ['NOT_LEADER', 'NO_LEADER', 'NOT_PLACEMENT', 'SHUTTING_DOWN', 'UNKNOWN'];

/** @throws RailkvError if the request is rejected */
export async function ask<Answer>(
  cluster: Cluster,
  call: (operations: OperationsService, caller: Caller) => Promise<Answer>,
): Promise<Answer> {
  for (let turn = 0; ; turn += 1) {
    const leader = await cluster.waitForLeader(0);
    try {
      return await cluster.finish(call(leader.services.operations, OPERATOR));
    } catch (error) {
      if (turn === 50 || !(error instanceof RailkvError) || !PASSING.includes(error.reason)) throw error;
      await cluster.run(100);
    }
  }
}

/** Turns maintenance on, so that the placement driver does not undo what a test arranges. */
export const pauseScheduling = (cluster: Cluster): Promise<unknown> =>
  ask(cluster, (operations, caller) =>
    operations.setMaintenance(caller, new pb.SetMaintenanceRequest({ on: true }), 1e15),
  );
