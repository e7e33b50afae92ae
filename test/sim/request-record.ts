/**
 * The simulator's own record of the requests that administrators made, from which it derives the state that each group must reach.
 * It never reads the product's wanted state. It takes from the cluster only the responses, the actual configurations, and the list
 * of requests that are shown as not carried out.
 *
 * Each number of a group is treated as a register, and each request as a write to it. A write is certain if it was acknowledged and
 * never shown as superseded. A value stays allowed until a certain write begins after its own write has ended, so concurrent
 * requests and unknown outcomes leave several allowed values.
 */
import type { GroupChange, GroupChangeProgress } from '../../src/client/admin/change-group-types.js';
import { describeChange } from '../../src/server/host/membership/group-change.js';
import { hostRowOf } from '../../src/server/host/replica/host-row.js';
import type { HostedReplica } from '../../src/server/host/replica/hosted-replica.js';
import { type GroupRequest, REQUESTS_KEPT, requestFromWire } from '../../src/shard/intent.js';
import type { Cluster } from './cluster.js';
import { newestMetas } from './members.js';
import type { Shape } from './shape.js';
import type { Checker, SimEvent, Stepped } from './world.js';

export interface Replication {
  readonly kind: 'setReplication';
  readonly replicas: number;
  readonly ackQuorum: number;
}
export type Asked = Exclude<GroupChange, { kind: 'split' }> | Replication;

export interface Request {
  /** Undefined for a request for all groups. */
  readonly group: number | undefined;
  readonly asked: Asked;
  /** The text under which `railkv group show` lists the request. */
  readonly text: string;
  readonly beganMs: number;
  /** When the administrator got the last response. It is infinite while the request may still be recorded. */
  endedMs: number;
  /** Whether the cluster acknowledged that it has recorded the request. */
  acknowledged: boolean;
  /** When the request was first seen to be in effect. */
  carriedOutMs: number;
  /** The number of voters that the response announced for a resize. */
  resizedTo: number | undefined;
  /** True if the request removes a voter that has long been dead, so that it must not change the number of voters. */
  readonly isRepair: boolean;
  /** The numbers of voters that the group had while the request was open. */
  readonly sizes: Set<number>;
}

interface Write<Value> {
  readonly values: readonly Value[];
  readonly certain: boolean;
  readonly beganMs: number;
  readonly endedMs: number;
}

/** A request as it concerns one group. */
interface Entry extends Omit<Write<never>, 'values'> {
  readonly request: Request;
}

const NEVER = Number.POSITIVE_INFINITY;

export class RequestRecord implements Checker {
  readonly name = 'RequestsAreKept';
  readonly #requests: Request[] = [];
  readonly #births = new Map<number, { readonly parent: number; readonly atMs: number }>();
  /** The requests that the cluster has shown as not carried out, by group and request id. */
  readonly #superseded = new Map<string, { group: number; text: string; atMs: number }>();
  #revision = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly shape: Shape,
  ) {}

  /** Records a request before it is first sent. */
  open(group: number | undefined, asked: Asked, isRepair = false): Request {
    const meta = group === undefined ? undefined : newestMetas(this.cluster).get(group);
    const request: Request = {
      group,
      asked,
      text: textOf(asked),
      beganMs: this.cluster.time.nowMs,
      endedMs: NEVER,
      acknowledged: false,
      carriedOutMs: NEVER,
      resizedTo: undefined,
      isRepair,
      sizes: new Set(meta && [meta.configuration.voters.length]),
    };
    this.#requests.push(request);
    return request;
  }

  /**
   * Records the last response to a request.
   * @param response undefined if the request failed. It may still have had an effect, because an earlier attempt may have.
   */
  close(request: Request, response: Pick<GroupChangeProgress, 'done' | 'request'> | undefined): void {
    const { nowMs } = this.cluster.time;
    request.endedMs = nowMs;
    request.acknowledged =
      response !== undefined && (response.request !== undefined || request.group === undefined);
    if (response?.done === true) request.carriedOutMs = Math.min(request.carriedOutMs, nowMs);
    if (response?.request?.kind === 'resize') request.resizedTo = response.request.wanted.voters;
  }

  see(event: SimEvent): void {
    if (event.kind === 'applied' && event.split !== undefined && !this.#births.has(event.split.child))
      this.#births.set(event.split.child, { parent: event.group, atMs: this.cluster.time.nowMs });
  }

  step(changed: readonly Stepped[]): void {
    if (this.#requests.length === 0) return;
    const { nowMs } = this.cluster.time;
    for (const { node, replica } of changed) {
      if (replica.group === 0) this.#readResults(node);
      if (replica.isLeader) this.#readOldestResult(replica);
      for (const request of this.#requests) {
        if (request.group !== replica.group) continue;
        if (request.endedMs === NEVER) request.sizes.add(replica.meta.configuration.voters.length);
        if (request.carriedOutMs === NEVER && replica.isLeader && isInEffect(request.asked, node, replica))
          request.carriedOutMs = nowMs;
      }
    }
  }

  #readResults(node: string): void {
    const view = this.cluster.node(node).node?.core.placement?.machine.view;
    if (view === undefined || view.revision <= this.#revision) return;
    this.#revision = view.revision;
    for (const { group, intent } of view.groups())
      for (const request of intent?.requests ?? []) this.#readResult(group, request);
  }

  /**
   * While group 0 has no leader, a group's leader answers from the group's own record of requests. The next request drops the oldest
   * one of a full record, so group 0 may never show that one.
   */
  #readOldestResult({ group, meta }: HostedReplica): void {
    const earlier = hostRowOf(meta).direct?.earlier ?? [];
    if (earlier.length === REQUESTS_KEPT - 1) this.#readResult(group, requestFromWire(earlier[0]!));
  }

  #readResult(group: number, { id, text, result }: GroupRequest): void {
    if (result !== 'running' && result !== 'done' && !this.#superseded.has(`${group}/${id}`))
      this.#superseded.set(`${group}/${id}`, { group, text, atMs: this.cluster.time.nowMs });
  }

  /** Returns when the request was last shown as not carried out in one of the groups, or undefined if it never was. */
  #supersededMs({ text, beganMs }: Request, groups: readonly number[]): number | undefined {
    return [...this.#superseded.values()].findLast(
      (shown) => groups.includes(shown.group) && shown.text === text && shown.atMs >= beganMs,
    )?.atMs;
  }

  /** Describes an acknowledged request that is neither carried out nor shown as superseded, if there is one. */
  forgotten(): string | undefined {
    for (const request of this.#requests) {
      const { group, acknowledged, carriedOutMs, text } = request;
      if (group === undefined || !acknowledged || carriedOutMs !== NEVER) continue;
      if (this.#supersededMs(request, [group]) === undefined)
        return `group ${group}: the request to ${text} was acknowledged, and is neither carried out nor shown as superseded`;
    }
    return undefined;
  }

  /** Returns the requests for the group, and those for its ancestors before they were split. */
  #entries(group: number): Entry[] {
    const untilMs = new Map([[group, NEVER]]);
    for (let birth = this.#births.get(group); birth !== undefined; birth = this.#births.get(birth.parent))
      untilMs.set(birth.parent, birth.atMs);
    return this.#requests.flatMap((request) => {
      const { beganMs, endedMs, acknowledged, carriedOutMs } = request;
      const splitMs = untilMs.get(request.group ?? group);
      if (splitMs === undefined || beganMs > splitMs) return [];
      const supersededMs = this.#supersededMs(request, [...untilMs.keys()]);
      const certain =
        acknowledged && supersededMs === undefined && Math.max(endedMs, carriedOutMs) <= splitMs;
      return [{ request, certain, beganMs, endedMs: Math.max(endedMs, supersededMs ?? 0) }];
    });
  }

  /** Whether an administrator has tried to choose a replica or the leader of the group. */
  hasChoice(group: number): boolean {
    return this.#entries(group).some(({ request }) => !request.asked.kind.startsWith('set'));
  }

  /** The numbers of voters that the group may end with. Group 0 may also end with fewer, in a cluster that is too small. */
  voters(group: number): number[] {
    const { nodes, withoutPlacement, replicas } = this.shape;
    if (group > 0) return allowed(replicas, this.#entries(group).map(votersWritten));
    const grown = this.#requests.flatMap(({ asked }) =>
      asked.kind === 'setReplication' ? [asked.replicas - 1 + (asked.replicas % 2)] : [],
    );
    const first = nodes - withoutPlacement;
    return [first, ...grown.filter((voters) => voters > first)];
  }

  /** The ack quorums that a data group may end with. */
  ackQuorums(group: number): number[] {
    const writes: Write<number>[] = [];
    for (const entry of this.#entries(group)) {
      const { asked } = entry.request;
      if ('ackQuorum' in asked && asked.ackQuorum !== undefined)
        writes.push({ ...entry, values: [asked.ackQuorum] });
      else {
        // Fewer wanted voters also lower a wanted ack quorum that would not fit them.
        const highest = Math.max(this.shape.ackQuorum, ...writes.flatMap(({ values }) => values));
        const values = votersWritten(entry).values.filter((voters) => voters < highest);
        writes.push({ ...entry, certain: false, values });
      }
    }
    return allowed(this.shape.ackQuorum, writes);
  }

  /** Whether a data group may end with a learner on the node (true), without one (false), or both. */
  learner(group: number, node: string): boolean[] {
    const writes = this.#entries(group).flatMap((entry): Write<boolean>[] => {
      const { asked } = entry.request;
      if (asked.kind === 'removeReplica' && asked.node === node) return [{ ...entry, values: [false] }];
      if (arrivalOf(asked) !== node) return [];
      if (asked.kind === 'addReplica' && asked.learner === true) return [{ ...entry, values: [true] }];
      return [{ ...entry, values: [false] }];
    });
    return allowed(false, writes);
  }
}

function allowed<Value>(first: Value, writes: readonly Write<Value>[]): Value[] {
  const lastMs = Math.max(-1, ...writes.filter(({ certain }) => certain).map(({ beganMs }) => beganMs));
  const standing = writes.filter(({ endedMs }) => endedMs > lastMs).flatMap(({ values }) => values);
  return [...new Set(lastMs < 0 ? [first, ...standing] : standing)];
}

/**
 * Without a stated number, the leader decides between a repair and a resize by the voters that it reaches, which a fault can change
 * at any moment. The request is then a certain write only if the response announced a resize by one voter.
 */
function votersWritten(entry: Entry): Write<number> {
  const { asked, sizes, resizedTo, isRepair } = entry.request;
  if (asked.kind === 'setReplication') return { ...entry, values: [asked.replicas] };
  if ('voters' in asked && asked.voters !== undefined) return { ...entry, values: [asked.voters] };
  const step = asked.kind === 'removeReplica' ? -1 : asked.kind === 'addReplica' && !asked.learner ? 1 : 0;
  const resized = step === 0 || isRepair ? [] : [...sizes].map((size) => size + step);
  // An ack quorum needs at least as many voters.
  const values = [...resized, 'ackQuorum' in asked ? (asked.ackQuorum ?? 0) : 0].filter((each) => each > 0);
  return resizedTo !== undefined && values.includes(resizedTo)
    ? { ...entry, values: [resizedTo] }
    : { ...entry, certain: false, values: entry.certain ? resized : values };
}

const arrivalOf = (asked: Asked): string | undefined =>
  asked.kind === 'addReplica' ? asked.node : asked.kind === 'moveReplica' ? asked.to : undefined;

function isInEffect(asked: Asked, leader: string, { meta }: HostedReplica): boolean {
  const on = (id: string) => meta.members.find(({ node }) => node === id);
  const { voters, ackQuorum } = meta.configuration;
  const votes = (id: string): boolean => voters.includes(on(id)?.replica ?? 0);
  if ('ackQuorum' in asked && (asked.ackQuorum ?? ackQuorum) !== ackQuorum) return false;
  switch (asked.kind) {
    case 'transferLeader':
      return asked.node === leader;
    case 'addReplica':
      return asked.learner === true ? on(asked.node) !== undefined : votes(asked.node);
    case 'removeReplica':
      return on(asked.node) === undefined;
    case 'moveReplica':
      return votes(asked.to) && !votes(asked.from);
    default:
      return true;
  }
}

function textOf(asked: Asked): string {
  if (asked.kind === 'setReplication')
    return `want ${asked.replicas} voters and ack quorum ${asked.ackQuorum} in all groups`;
  if (asked.kind === 'addReplica') return describeChange({ ackQuorum: 0, learner: false, ...asked });
  return describeChange(asked.kind === 'transferLeader' ? asked : { ackQuorum: 0, ...asked });
}
