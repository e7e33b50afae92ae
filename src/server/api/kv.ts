/** The read methods of the key-value service. Writes are commands, and go through the tickets service. */
import { pb } from '../../proto/index.js';
import { kvScan, missingKvScan } from '../../store/tickets/reads/plain-scan.js';
import { kvGet, missingKvGet } from '../../store/tickets/reads/reads.js';
import type { NodeRef } from '../host/node/node-core.js';
import type { KvService } from '../node-api.js';
import { readResponse } from './reads.js';

export class NodeKvService implements KvService {
  constructor(private readonly node: NodeRef) {}

  async get(request: pb.KvGetRequest.$Properties, deadlineMs: number): Promise<pb.KvGetResponse.$Properties> {
    const { core } = this.node;
    return readResponse(core, request, deadlineMs, ({ machine, group, isLeader }) => ({
      missing: () => missingKvGet(machine, request),
      read: () => {
        const response = kvGet(machine, request);
        if (isLeader && request.read?.level === pb.ReadLevel.READ_LEVEL_LINEARIZABLE)
          core.registry.tickets(group)?.load.noteLinearizableRead(request.key ?? '');
        return response;
      },
    }));
  }

  async scan(
    request: pb.KvScanRequest.$Properties,
    deadlineMs: number,
    withServiceKeys: boolean,
  ): Promise<pb.KvScanResponse.$Properties> {
    return readResponse(this.node.core, request, deadlineMs, ({ machine, state }) => ({
      missing: () => missingKvScan(machine, request),
      read: () => kvScan(machine, (buckets) => state.view(buckets), request, withServiceKeys),
    }));
  }
}
