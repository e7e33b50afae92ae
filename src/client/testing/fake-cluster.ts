/**
 * A minimal in-memory cluster for SDK tests, which implements `ClientTransport` without sockets. It has routes, leaders and a
 * table of request ids. Every message is encoded and decoded, and a test can intercept commands to inject faults.
 */
import { abortReason } from '../../env/on-abort.js';
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';
import { compareKeys, inRange, lineKey, prefixEnd, SPACE_PLAIN } from '../../proto/keys.js';
import { CALLS, FORWARDING, type Method, PLACEMENT, queryName, TICKETS } from '../../proto/services.js';
import { failureFromError } from '../../proto/status-details.js';
import { formatOrderReference } from '../../rules/orders/order-reference.js';
import type {
  Attempt,
  CallMetadata,
  ClientTransport,
  OutgoingStream,
  StreamEvents,
} from '../client-transport.js';
import type { VirtualClock } from './virtual-clock.js';

/**
 * What a node does with one command. `lose` breaks the stream before executing it, and `executeAndLose` afterwards. `silence`
 * neither executes nor responds, and `executeInSilence` executes without responding. An error is returned as the command's
 * failure.
 */
export type Behaviour = 'execute' | 'lose' | 'executeAndLose' | 'silence' | 'executeInSilence' | RailkvError;

export interface CommandRecord {
  readonly address: string;
  readonly bytes: Uint8Array;
  readonly command: pb.Command;
  readonly routed: pb.Routed.$Properties;
}

export interface CallRecord {
  readonly address: string;
  readonly path: string;
  readonly request: unknown;
  readonly metadata: CallMetadata;
}

interface FakeGroup {
  route: pb.Route.$Properties;
  /** The leader's node id. */
  leader: string | undefined;
  index: number;
  readonly answers: Map<string, pb.Answer.$Properties>;
  /** Simulates a group whose clock was set back. The group rejects every command whose `notAfterMs` is at or before this time. */
  forgottenMs: number;
}

type Unary = (request: never, address: string) => object;

export const NODES = ['n1', 'n2', 'n3'] as const;
const LINE_END = new Uint8Array(0);

export class FakeCluster implements ClientTransport {
  readonly groups = new Map<number, FakeGroup>();
  readonly commands: CommandRecord[] = [];
  readonly calls: CallRecord[] = [];
  /** The streams that are rejected, so that only unary calls are served. */
  readonly lackingStreams = new Set([CALLS.stream.path, TICKETS.queryStream.path]);
  /** The number of commands in each message, in order of arrival. */
  readonly batches: number[] = [];
  readonly down = new Set<string>();
  /** If true, `write` signals backpressure. */
  full = false;
  closed = false;
  readonly #unary = new Map<string, Unary>();
  readonly #streams = new Set<FakeStream>();
  #behaviour: (record: CommandRecord, attempt: number) => Behaviour = () => 'execute';

  /** How far the nodes' clocks are ahead of the client's. */
  aheadMs = 0;

  constructor(readonly clock: VirtualClock) {
    this.addGroup(1, Uint8Array.of(SPACE_PLAIN), Uint8Array.of(SPACE_PLAIN + 1), 'n1');
    this.answer(PLACEMENT.getCluster, () => ({
      clusterId: 'test',
      revision: 1,
      nodes: NODES.map((nodeId) => ({ nodeId, clientAddress: addressOf(nodeId), placement: true })),
    }));
    this.answer(PLACEMENT.getRoutes, (request) => ({ revision: 1, routes: this.#routes(request) }));
    this.answer(FORWARDING.forward, (asked, address) => this.#forward(asked, address));
  }

  /** Forwards only commands. A node refuses anything else, as it does if it cannot reach the leader either. */
  #forward({ nodeId, method, request }: pb.ForwardRequest, from: string): pb.ForwardResponse.$Properties {
    const address = addressOf(nodeId);
    if (this.down.has(address) || method !== queryName(TICKETS.execute))
      throw new RailkvError('NO_LEADER', `${from} cannot reach ${nodeId}`);
    const { command, routed } = pb.ExecuteRequest.decode(request);
    const bytes = Uint8Array.from(command);
    const record = { address, bytes, command: pb.Command.decode(bytes), routed: routed ?? {} };
    const behaviour = this.judge(record);
    if (behaviour instanceof RailkvError) throw behaviour;
    const answer = behaviour.startsWith('execute') ? this.execute(record) : null;
    if (behaviour !== 'execute') throw new RailkvError('UNREACHABLE', `the connection to ${from} broke`);
    return { response: TICKETS.execute.responseSerialize({ answer }) };
  }

  addGroup(group: number, start: Uint8Array, end: Uint8Array, leader: string | null): void {
    const replicas = NODES.map((nodeId, at) => ({ replicaId: at + 1, nodeId }));
    const route = { group, range: { start, end }, epoch: { confVersion: 1, rangeVersion: 1 }, replicas };
    this.groups.set(group, {
      route,
      leader: leader ?? undefined,
      index: 10,
      answers: new Map(),
      forgottenMs: 0,
    });
  }

  addLine(line: string, group: number, leader: string | null = 'n1'): void {
    this.addGroup(group, lineKey(line), prefixEnd(lineKey(line)), leader);
  }

  group(group: number): FakeGroup {
    const known = this.groups.get(group);
    if (known === undefined) throw new Error(`the test has no group ${group}`);
    return known;
  }

  /** Sets the handler of a unary method on all nodes. */
  answer<Q, DQ extends Q, R, DR extends R>(
    method: Method<Q, DQ, R, DR>,
    answer: (request: DQ, address: string) => R & object,
  ): void {
    this.#unary.set(method.path, answer);
  }

  /** @param behaviour Decides what happens to a command, given the number of earlier attempts with its request id. */
  intercept(behaviour: (record: CommandRecord, attempt: number) => Behaviour): void {
    this.#behaviour = behaviour;
  }

  get openStreams(): number {
    return this.#streams.size;
  }

  /**
   * Breaks every stream to a node.
   * @param error The error with which the streams end. Defaults to a lost connection.
   */
  breakStreams(address: string, error?: RailkvError): void {
    for (const stream of [...this.#streams]) if (stream.address === address) stream.break(error);
  }

  drain(): void {
    this.full = false;
    for (const stream of this.#streams) stream.events.drained();
  }

  async unary<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    { metadata, timeoutMs, signal }: Attempt,
  ): Promise<DR> {
    const decoded = method.requestDeserialize(method.requestSerialize(request));
    this.calls.push({ address, path: method.path, request: decoded, metadata });
    if (signal?.aborted === true) throw abortReason(signal);
    await new Promise<void>((resolve) => this.clock.soon(resolve));
    if (this.down.has(address)) throw new RailkvError('UNREACHABLE', `${address} is down`);
    const answer = this.#unary.get(method.path);
    if (answer === undefined) throw new RailkvError('NOT_IMPLEMENTED', `${method.path} has no answer`);
    const response = (answer as (request: DQ, address: string) => R | 'silence')(decoded, address);
    if (response === 'silence') return this.#never(timeoutMs, signal);
    return method.responseDeserialize(method.responseSerialize(response));
  }

  async *serverStream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): AsyncGenerator<DR, void, undefined> {
    yield await this.unary(address, method, request, attempt);
  }

  stream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    events: StreamEvents<DR>,
    metadata: CallMetadata,
  ): OutgoingStream<Q> {
    this.calls.push({ address, path: method.path, request: undefined, metadata });
    const send = (outcomes: pb.Outcome.$Properties[]) => {
      const batch = { outcomes } as unknown as R;
      events.message(method.responseDeserialize(method.responseSerialize(batch)));
    };
    const stream = new FakeStream(this, address, events, send, (open) => {
      if (open) this.#streams.add(stream);
      else this.#streams.delete(stream);
    });
    if (this.lackingStreams.has(method.path))
      this.clock.soon(() => stream.break(new RailkvError('NOT_IMPLEMENTED', `${method.path} is not served`)));
    return {
      write: (message) => {
        const decoded = method.requestDeserialize(method.requestSerialize(message));
        return stream.write(decoded as pb.CommandBatch.$Properties);
      },
      end: () => stream.cancel(),
      cancel: () => stream.cancel(),
    };
  }

  async close(): Promise<void> {
    this.closed = true;
    for (const stream of [...this.#streams]) stream.cancel();
  }

  /** Records a command and decides what the fake node does with it (see `Behaviour`). */
  judge(record: CommandRecord): Behaviour {
    const id = record.command.requestId;
    const before = this.commands.filter(({ command }) => command.requestId === id).length;
    this.commands.push(record);
    return this.#behaviour(record, before);
  }

  /** @throws RailkvError The routing error that a real node would return. */
  execute({ address, command, routed }: CommandRecord): pb.Answer.$Properties {
    const group = this.groups.get(routed.group ?? 0);
    if (group === undefined) throw new RailkvError('GROUP_NOT_FOUND', 'no such group here');
    if (group.route.epoch?.rangeVersion !== routed.epoch?.rangeVersion) {
      throw new RailkvError('EPOCH_STALE', 'the range changed', {
        routes: [...this.groups.values()].map(({ route }) => route),
      });
    }
    const { leader } = group;
    if (leader === undefined) throw new RailkvError('NO_LEADER', 'an election is under way');
    if (addressOf(leader) !== address) {
      throw new RailkvError('NOT_LEADER', 'ask the leader', {
        metadata: { leader_node: leader, leader_address: addressOf(leader) },
      });
    }
    group.index += 1;
    const position = { group: routed.group ?? 0, index: group.index };
    if (command.getOutcome) {
      const asked = command.getOutcome.askedRequestId ?? '';
      const tooLate = (command.getOutcome.askedNotAfterMs || Number.POSITIVE_INFINITY) < this.clock.wallMs();
      const reason = tooLate ? 'REQUEST_EXPIRED' : 'ABANDONED';
      const known = group.answers.get(asked) ?? { requestId: asked, refusal: { reason } };
      group.answers.set(asked, known);
      return { requestId: command.requestId, position, asked: known };
    }
    const known = group.answers.get(command.requestId);
    if (known !== undefined) return { ...known, repeated: true };
    if (command.notAfterMs < this.clock.wallMs() + this.aheadMs)
      return { requestId: command.requestId, position, refusal: { reason: 'REQUEST_EXPIRED' } };
    if (command.notAfterMs <= group.forgottenMs) {
      const metadata = { laterThanMs: String(group.forgottenMs) };
      return { requestId: command.requestId, position, refusal: { reason: 'REQUEST_EXPIRED', metadata } };
    }
    const answer = { requestId: command.requestId, position, ...effectOf(command) };
    if (command.requestId !== '') group.answers.set(command.requestId, answer);
    return answer;
  }

  #routes({ keys, groups, all }: pb.GetRoutesRequest): pb.Route.$Properties[] {
    const routes = [...this.groups.values()].map(({ route, leader }) => ({
      ...route,
      leaderReplicaId: route.replicas?.find(({ nodeId }) => nodeId === leader)?.replicaId ?? 0,
    }));
    const holds = ({ range }: pb.Route.$Properties, key: Uint8Array) =>
      inRange(key, range?.start ?? LINE_END, range?.end ?? LINE_END);
    return routes
      .filter((route) => all || groups.includes(route.group ?? 0) || keys.some((key) => holds(route, key)))
      .sort((a, b) => compareKeys(a.range?.start ?? LINE_END, b.range?.start ?? LINE_END));
  }

  #never(timeoutMs: number, signal: AbortSignal | undefined): Promise<never> {
    return new Promise((_resolve, reject) => {
      const timer = this.clock.after(timeoutMs, () =>
        reject(new RailkvError('DEADLINE_EXCEEDED', 'too late')),
      );
      signal?.addEventListener('abort', () => {
        timer.cancel();
        reject(abortReason(signal));
      });
    });
  }
}

class FakeStream {
  #over = false;

  constructor(
    private readonly cluster: FakeCluster,
    readonly address: string,
    readonly events: Pick<StreamEvents<never>, 'opened' | 'drained' | 'closed'>,
    private readonly send: (outcomes: pb.Outcome.$Properties[]) => void,
    private readonly track: (open: boolean) => void,
  ) {
    this.#soon(() => {
      if (cluster.down.has(address)) return this.break();
      track(true);
      events.opened();
    });
  }

  write({ commands }: pb.CommandBatch.$Properties): boolean {
    this.cluster.batches.push(commands?.length ?? 0);
    this.#soon(() => this.#arrived(commands ?? []));
    return !this.cluster.full;
  }

  cancel(): void {
    this.#over = true;
    this.track(false);
  }

  break(error = new RailkvError('UNREACHABLE', `the connection to ${this.address} broke`)): void {
    if (this.#over) return;
    this.cancel();
    this.events.closed(error);
  }

  #arrived(commands: readonly pb.SequencedCommand.$Properties[]): void {
    const outcomes: pb.Outcome.$Properties[] = [];
    let lost = false;
    for (const { sequence, command: bytes, routed } of commands) {
      if (lost) break;
      const copy = Uint8Array.from(bytes ?? []);
      const record = {
        address: this.address,
        bytes: copy,
        command: pb.Command.decode(copy),
        routed: routed ?? {},
      };
      const behaviour = this.cluster.judge(record);
      if (behaviour instanceof RailkvError) {
        outcomes.push({ sequence: sequence ?? 0, failure: failureFromError(behaviour) });
        continue;
      }
      lost = behaviour === 'lose' || behaviour === 'executeAndLose';
      if (behaviour === 'lose' || behaviour === 'silence') continue;
      const outcome = this.#outcome(record);
      if (behaviour === 'execute') outcomes.push({ sequence: sequence ?? 0, ...outcome });
    }
    if (outcomes.length > 0) this.#soon(() => this.send(outcomes));
    if (lost) this.#soon(() => this.break());
  }

  #outcome(record: CommandRecord): pb.Outcome.$Properties {
    try {
      return { answer: this.cluster.execute(record) };
    } catch (error) {
      if (error instanceof RailkvError) return { failure: failureFromError(error) };
      throw error;
    }
  }

  #soon(act: () => void): void {
    this.cluster.clock.soon(() => {
      if (!this.#over) act();
    });
  }
}

export function addressOf(node: string): string {
  return `${node}.test:7201`;
}

/** Returns the result of a successful purchase or put. */
function effectOf({ requestId, purchase, kvPut }: pb.Command): Partial<pb.Answer.$Properties> {
  if (kvPut) return { kv: { found: true, value: kvPut.value ?? null } };
  if (!purchase) return {};
  const run = purchase.run ?? {};
  const { line = '', train = '', date = '' } = run as Record<string, string>;
  return {
    order: {
      ref: { run, orderId: requestId },
      reference: formatOrderReference({ line, train, date, orderId: requestId }),
      state: (purchase.holdMs ?? 0) > 0 ? 'held' : 'sold',
      class: purchase.class ?? '',
      fromStop: purchase.fromStop ?? 0,
      toStop: purchase.toStop ?? 0,
      tickets: (purchase.passengers ?? []).map((passenger, at) => ({
        passengerId: passenger.passengerId ?? '',
        coach: 1,
        seat: `${at + 1}A`,
        state: 'sold',
      })),
    },
  };
}
