/** The production admission limit, method table and scheduler of one node, in front of an API that only uses up time. */
import { Admission } from '../../../src/edge/admission/admission.js';
import { workOf } from '../../../src/edge/admission/command-kind.js';
import { WorkScheduler } from '../../../src/edge/admission/work-scheduler.js';
import { workOfCall } from '../../../src/edge/grpc/method-handlers.js';
import { pb } from '../../../src/proto/index.js';
import { ADMIN, type Rpc, TICKETS, type Work } from '../../../src/proto/services.js';
import { DEFAULT_LIMITS } from '../../../src/server/config/limits.js';
import { OverloadRecord, observeLoad } from '../../../src/server/main/overload.js';
import type { Services } from '../../../src/server/node-api.js';
import { methodsOf } from '../../../src/server/relay/methods.js';
import type { RelayedMethod } from '../../../src/server/relay/relayed-calls.js';
import type { EventLoop } from './event-loop.js';

interface Request {
  readonly path: string;
  readonly work: Work;
  readonly bytes: Buffer;
}

const call = (rpc: Rpc, request: object = {}, work: Work = workOfCall(rpc)): Request => ({
  path: rpc.path,
  work,
  bytes: rpc.requestSerialize(request),
});

function command(body: pb.Command.$Properties): Request {
  const bytes = pb.Command.encode(body).finish();
  return call(TICKETS.executeStream, { commands: [{ command: bytes }] }, workOf(bytes));
}

const REQUESTS = {
  confirm: command({ confirm: {} }),
  purchase: command({ purchase: {} }),
  publish: command({ publish: {} }),
  status: call(ADMIN.nodeStatus),
  backup: call(ADMIN.readLog),
  run: call(TICKETS.getRun),
  poll: call(TICKETS.readAvailability, { cursors: [{ revision: 7 }] }),
  search: call(TICKETS.queryLine),
  load: call(TICKETS.readAvailability, { cursors: [{ revision: 0 }] }),
} as const;

export type RequestKind = keyof typeof REQUESTS;

export interface Costs {
  /** The time for which one request occupies the thread. */
  readonly computeMs: number;
  /** The latency of the disk and of the peers. */
  readonly waitMs: number;
  /** Whether reads wait for the disk, and use most of their time after that. */
  readonly isCold: boolean;
}

/** A command needs several turns, because it is proposed, synced and acknowledged. */
const COMMAND_TURNS = 3;

export class CostedNode {
  readonly overload: OverloadRecord;
  /** The reads that began after their deadline. */
  expiredReads = 0;
  readonly #admission: Admission;
  readonly #methods: ReadonlyMap<string, RelayedMethod>;

  constructor(
    private readonly loop: EventLoop,
    private readonly costs: Costs,
  ) {
    const limits = DEFAULT_LIMITS;
    this.overload = new OverloadRecord(loop);
    const observer = observeLoad(loop, this.overload.report);
    this.#admission = new Admission({ limits, nowMs: loop.monotonicMs, random: () => 0.5, observer });
    const read = async (_caller: unknown, _request: unknown, deadlineMs: number): Promise<object> => {
      if (deadlineMs <= loop.wallMs()) this.expiredReads += 1;
      await this.#work(costs.isCold ? 1 : 0);
      return {};
    };
    const executeBatch: Services['tickets']['executeBatch'] = (_caller, _batch, _deadlineMs, reply) =>
      void this.#work(COMMAND_TURNS).then(() => reply([{}]));
    const services = {
      tickets: { executeBatch, getRun: read, queryLine: read, readAvailability: read },
      admin: { nodeStatus: read, readLog: read },
    } as unknown as Services;
    this.#methods = methodsOf(services, () => {}, new WorkScheduler(loop, limits, this.overload.refused));
  }

  /** @throws RailkvError if the request is refused */
  async send(kind: RequestKind, id: string, timeoutMs: number): Promise<void> {
    const { path, work, bytes } = REQUESTS[kind];
    const context = { caller: { id, role: 'operator' }, deadlineMs: this.loop.wallMs() + timeoutMs } as const;
    const isCounted = this.#admission.admit(work, id);
    try {
      await new Promise((done, fail) => {
        this.#methods.get(path)!({ ...context, done, fail, part() {}, listen() {} }, bytes);
      });
    } finally {
      if (isCounted) this.#admission.release(id);
    }
  }

  async #work(waits: number): Promise<void> {
    const { computeMs, waitMs } = this.costs;
    this.loop.compute(0.1 * computeMs);
    for (let left = waits; left > 0; left -= 1) await this.loop.wait(waitMs);
    this.loop.compute(0.9 * computeMs);
  }
}
