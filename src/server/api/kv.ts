/** Reads of plain keys. */
import type { pb } from '../../proto/index.js';
import { kvScan, missingKvScan } from '../../store/tickets/keys/plain-scan.js';
import { kvGet, missingKvGet } from '../../store/tickets/reads.js';
import type { NodeRef } from '../host/node/node-core.js';
import type { KvService } from '../node-api.js';
import { readResponse } from './reads.js';

export class NodeKvService implements KvService {
  constructor(private readonly node: NodeRef) {}

  async get(request: pb.KvGetRequest.$Properties, deadlineMs: number): Promise<pb.KvGetResponse.$Properties> {
    return readResponse(this.node.core, request, deadlineMs, ({ machine }) => ({
      missing: () => missingKvGet(machine, request),
      read: () => kvGet(machine, request),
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
