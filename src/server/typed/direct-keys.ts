/**
 * Makes the first attempt of a typed Get, Scan or Put without a client, whose queues, deadlines and retry loop cost more than the attempt.
 * It uses only the routes that the clients have cached. It never retries: after a failure, a client takes the call over.
 */
import { Command } from '../../client/delivery/command.js';
import { readOptionOf } from '../../client/delivery/default-read.js';
import { type GroupRead, LEVELS } from '../../client/delivery/reads.js';
import { isReplay } from '../../client/delivery/replay.js';
import { keySubject, refusalError } from '../../client/delivery/unknown-outcome.js';
import { boundsOf, isBefore } from '../../client/kv/key-ranges.js';
import type { ClientEnv } from '../../client/options.js';
import type { Route } from '../../client/routing/cluster-types.js';
import type { RouteCache } from '../../client/routing/route-cache.js';
import { authoriseCall } from '../../edge/identity/permissions.js';
import type { Cancellation } from '../../env/cancellation.js';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { plainKey, SPACE_PLAIN } from '../../proto/keys.js';
import { keyProblem } from '../../proto/kv-txn.js';
import type { Caller } from '../../proto/principal.js';
import { KEYS, KV, TICKETS } from '../../proto/services.js';
import { compareEnds } from '../../rules/cluster/range-map.js';
import type { NodeKvService } from '../api/kv.js';
import { checkedLimit, checkedValue, rangeOf } from './keys.js';
import { type CallPaths, EXECUTE, hasFreshReplica, isSlowNode, sendOrRun } from './node-transport.js';
import { check, commandOptions } from './typed-call.js';

/** An attempt takes at most this long, and at most half of its call's time. */
const READ_MS_MAX = 500;
const COMMAND_MS_MAX = 3_000;
/** After a failure, the clients make all attempts for this long, because only they back off and learn new routes. */
const PAUSE_MS = 1_000;

const END_OF_KEYS = Uint8Array.of(SPACE_PLAIN + 1);

export interface DirectCall {
  readonly caller: Caller;
  /** The caller's address and port. */
  readonly from: string;
  /** The time that the call had when it began. */
  readonly timeoutMs: number;
  readonly cancelled: Cancellation | undefined;
  /** Set if the attempt's command may have run. The client must then repeat this command. */
  sent?: Command;
}

export class DirectKeys {
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  /** @param envOf Returns the environment of the clients. */
  constructor(
    private readonly paths: CallPaths,
    private readonly kv: NodeKvService,
    private readonly routes: RouteCache,
    private readonly envOf: () => ClientEnv,
  ) {}

  /**
   * Returns the response, or undefined if a client must serve the call.
   * @throws RailkvError An error that no retry can change.
   */
  attempt(path: string, call: DirectCall, request: unknown): Promise<object | undefined> | undefined {
    if (call.cancelled?.aborted === true) return undefined;
    if (path === KEYS.get.path) return this.#get(call, request as pb.GetKeyRequest);
    if (path === KEYS.scan.path) return this.#scan(call, request as pb.ScanKeysRequest);
    return path === KEYS.put.path ? this.#put(call, request as pb.PutKeyRequest) : undefined;
  }

  /** The response has the fields of a GetKeyResponse, and the encoder ignores its others. */
  #get(
    call: DirectCall,
    { key, read }: pb.GetKeyRequest,
  ): Promise<pb.GetKeyResponse.$Properties | undefined> {
    check(keyProblem(key));
    return this.#read(call, KV.get.path, this.#routeOf(plainKey(key)), read, (fields, deadlineMs) =>
      this.kv.get(call.caller, new pb.KvGetRequest({ key, ...fields }), deadlineMs),
    );
  }

  async #scan(
    call: DirectCall,
    request: pb.ScanKeysRequest,
  ): Promise<pb.ScanKeysResponse.$Properties | undefined> {
    const size = { limit: 1, largerLimit: checkedLimit(request) };
    const { from, to } = boundsOf(rangeOf(request));
    const route = to === '' || isBefore(from, to) ? this.#routeOf(plainKey(from)) : undefined;
    const page = await this.#read(call, KV.scan.path, route, request.read, (fields, deadlineMs) =>
      this.kv.scan(call.caller, new pb.KvScanRequest({ from, to, ...size, ...fields }), deadlineMs),
    );
    if (route === undefined || page === undefined) return undefined;
    // A page that reaches the end of its group is filled from the next group.
    const isWhole =
      page.more === true || compareEnds(to === '' ? END_OF_KEYS : plainKey(to), route.range.end) <= 0;
    return isWhole ? { pairs: page.pairs ?? [], nextStart: page.next ?? '' } : undefined;
  }

  /** Reads at this node's replica of the group, if that is fresh. */
  async #read<Response>(
    { caller, timeoutMs }: DirectCall,
    path: string,
    route: Route | undefined,
    asked: string,
    read: (fields: GroupRead, deadlineMs: number) => Promise<Response>,
  ): Promise<Response | undefined> {
    const level = LEVELS[readOptionOf(asked).read ?? 'linearizable'];
    if (route === undefined || !hasFreshReplica(this.paths, route.group)) return undefined;
    authoriseCall(caller.role, path);
    const fields = { routed: { group: route.group, epoch: route.epoch }, read: { level } };
    try {
      return await this.#within(Math.min(READ_MS_MAX, timeoutMs / 2), (deadlineMs) =>
        read(fields, deadlineMs),
      );
    } catch (error) {
      this.#pauseAfter(error);
      return undefined;
    }
  }

  async #put(
    call: DirectCall,
    request: pb.PutKeyRequest,
  ): Promise<pb.PutKeyResponse.$Properties | undefined> {
    const { caller, from, timeoutMs, cancelled } = call;
    if (request.ttlMs !== 0) return undefined;
    const kvPut = { key: request.key, value: checkedValue(request) };
    const subject = keySubject(request.key);
    const route = this.#routeOf(subject.key);
    const nodeId = route && this.routes.leaders.get(route.group);
    if (route === undefined || nodeId === undefined || isSlowNode(this.paths, nodeId)) return undefined;
    const options = commandOptions({ options: { timeoutMs } }, request.requestId);
    const command = Command.of(this.envOf(), subject, { kvPut }, options, options.timeoutMs ?? timeoutMs);
    const routed = { group: route.group, epoch: route.epoch, maybeDone: command.needsRecord };
    const asked = {
      nodeId,
      method: EXECUTE,
      request: TICKETS.execute.requestSerialize({ routed, command: command.bytes }),
    };
    let response: Buffer;
    try {
      response = await this.#within(Math.min(COMMAND_MS_MAX, timeoutMs / 2), (deadlineMs) =>
        sendOrRun(this.paths, caller, from, asked, deadlineMs, cancelled),
      );
    } catch (error) {
      if (this.#pauseAfter(error).retry !== 'same-id') return undefined;
      command.maybeDone = true;
      call.sent = command;
      return undefined;
    }
    const { answer } = TICKETS.execute.responseDeserialize(response);
    if (!answer) throw new RailkvError('INTERNAL', 'the node sent an outcome without a result');
    // The command has not run, and a client can give it a later expiry.
    if (answer.refusal?.reason === 'REQUEST_EXPIRED') return undefined;
    const replayed = isReplay(command, answer);
    if (answer.refusal) throw refusalError(answer.refusal, command.requestId, replayed);
    return { revision: answer.kv?.revision ?? 0, replayed };
  }

  #routeOf(key: Uint8Array): Route | undefined {
    const nowMs = this.paths.node.core.env.clock.monotonicMs();
    return nowMs < this.#pausedUntilMs ? undefined : this.routes.lookup(key, nowMs);
  }

  /**
   * Limits the wait for an attempt, which may hang on a disk or a peer.
   * @param send Gets the attempt's deadline on the wall clock.
   * @throws RailkvError UNKNOWN if the time is over.
   */
  #within<Response>(timeoutMs: number, send: (deadlineMs: number) => Promise<Response>): Promise<Response> {
    const { clock } = this.paths.node.core.env;
    return new Promise((resolve, reject) => {
      const timer = clock.after(timeoutMs, () => reject(NO_RESPONSE));
      send(clock.wallMs() + timeoutMs).then(
        (response) => {
          timer.cancel();
          resolve(response);
        },
        (error: Error) => {
          timer.cancel();
          reject(error);
        },
      );
    });
  }

  /** Returns the error of an attempt if another attempt may succeed, and otherwise throws it. */
  #pauseAfter(error: unknown): RailkvError {
    if (!(error instanceof RailkvError) || (error.retry === 'never' && error.reason !== 'DEADLINE_EXCEEDED'))
      throw error;
    this.#pausedUntilMs = this.paths.node.core.env.clock.monotonicMs() + PAUSE_MS;
    return error;
  }
}

const NO_RESPONSE = new RailkvError('UNKNOWN', 'no response arrived in time');
