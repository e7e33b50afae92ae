/**
 * Two simulated administrators who change the members, ack quorums and leaders of groups. They take turns, and each has a client of
 * its own. Requests go through the SDK over the faulty network, are retried until each is acknowledged or refused with a reason, and
 * are entered in the simulator's record.
 */

import type { GroupChange, GroupChangeProgress } from '../../src/client/admin/change-group-types.js';
import type { RailkvClient } from '../../src/client/api.js';
import { RailkvError } from '../../src/proto/errors.js';
import { describeKey } from '../../src/rules/cluster/boundary.js';
import type { Replication, RequestRecord } from './request-record.js';
import { pause } from './workload/until-done.js';

export interface OperatorWorld {
  connect(caller: string): Promise<RailkvClient>;
  after(delayMs: number, run: () => void): void;
}

export interface ChangeWatcher {
  /** If true, the administrator leaves as soon as the last change is recorded, as with `--no-wait`. */
  readonly leaves?: boolean;
  /** True if the change removes a voter that has long been dead. */
  readonly isRepair?: boolean;
  /** Asked before each retry and each later step, because the group may have changed meanwhile. If false, the change is given up. */
  stillWanted?(change: GroupChange): boolean;
  /** Called when a leader has accepted the change, or the change turns out to be done already. */
  begun(what: string): void;
  ended(what: string, refused: RailkvError | undefined): void;
}

export const SILENT: ChangeWatcher = { begun: () => undefined, ended: () => undefined };

const ADMINISTRATORS = 2;
/** The timeout of one attempt. The leader continues the change after the attempt has timed out. */
const ATTEMPT_MS = 5_000;
const AGAIN_MS = 300;

/** The error reasons that are temporary. The request is retried until a leader is found or becomes ready. */
const PASSING: ReadonlySet<string> = new Set([
  'CHANGE_PENDING',
  'NO_LEADER',
  'NOT_LEADER',
  'UNREACHABLE',
  'DEADLINE_EXCEEDED',
  'GROUP_NOT_FOUND',
  'READ_TOO_OLD',
  'REPLICA_DAMAGED',
  'SHUTTING_DOWN',
  'SERVER_BUSY',
  'UNKNOWN',
]);

interface Open {
  readonly what: string;
  /** What the change is waiting for, according to the leader's last response or the last error. */
  waits: string;
}

const isRemoval = ({ kind }: GroupChange): boolean => kind === 'removeReplica';

export class Operator {
  readonly #open = new Set<Open>();
  /** The sequences of changes that remove a replica and have not ended yet. */
  readonly #removals = new Set<{ readonly group: number }>();
  readonly #clients: Promise<RailkvClient>[] = [];
  #turns = 0;

  constructor(
    private readonly world: OperatorWorld,
    readonly record: RequestRecord,
  ) {}

  /** The unfinished changes, each with what it is waiting for. */
  get open(): readonly string[] {
    return [...this.#open].map(({ what, waits }) => `${what}: ${waits}`);
  }

  /** Whether these changes would remove a replica of a group in which another removal is unfinished. */
  overlapsRemoval(group: number, changes: readonly GroupChange[]): boolean {
    return changes.some(isRemoval) && [...this.#removals].some((each) => each.group === group);
  }

  /** Makes the changes in order, and returns false at the first one that is rejected. The promise never rejects. */
  async carryOut(group: number, changes: readonly GroupChange[], watcher: ChangeWatcher): Promise<boolean> {
    const sequence = { group };
    if (changes.some(isRemoval)) this.#removals.add(sequence);
    try {
      for (const [step, change] of changes.entries()) {
        if (step > 0 && watcher.stillWanted?.(change) === false) return false;
        const leaves = watcher.leaves === true && step === changes.length - 1;
        if (!(await this.#one(group, change, { ...watcher, leaves }))) return false;
      }
      return true;
    } finally {
      this.#removals.delete(sequence);
    }
  }

  /** Sets the numbers of all groups, and returns false if they are refused. */
  async setReplication(asked: Replication): Promise<boolean> {
    const request = this.record.open(undefined, asked);
    const { replicas, ackQuorum } = asked;
    const result = await this.#insist(request.text, (client) =>
      client.operations.setReplication({ replicas, ackQuorum, all: true }, { timeoutMs: ATTEMPT_MS }),
    );
    const accepted = !(result instanceof RailkvError);
    this.record.close(request, accepted ? { done: true } : undefined);
    return accepted;
  }

  async #one(group: number, change: GroupChange, watcher: ChangeWatcher): Promise<boolean> {
    const what = `group ${group}: ${describeChange(change)}`;
    const request = change.kind === 'split' ? undefined : this.record.open(group, change, watcher.isRepair);
    let begun = false;
    const begin = (): void => {
      if (!begun) watcher.begun(what);
      begun = true;
    };
    const send = async (client: RailkvClient, open: Open): Promise<GroupChangeProgress> => {
      const onProgress = ({ doing }: GroupChangeProgress): void => {
        open.waits = doing;
        begin();
      };
      const options = { timeoutMs: ATTEMPT_MS, onProgress };
      if (watcher.leaves === true) {
        const progress = await client.cluster.changeGroup(group, change, { ...options, wait: false });
        // A change that is not recorded needs its caller until it is done.
        if (progress.done || progress.request !== undefined) return progress;
      }
      return await client.cluster.changeGroup(group, change, options);
    };
    const result = await this.#insist(what, send, () => watcher.stillWanted?.(change) !== false);
    const isRefused = result instanceof RailkvError;
    // A request that is given up after a temporary error may still be recorded, so it stays open.
    if (request !== undefined && !(isRefused && PASSING.has(result.reason)))
      this.record.close(request, isRefused ? undefined : result);
    if (!isRefused) begin();
    watcher.ended(what, isRefused ? result : undefined);
    return !isRefused;
  }

  /** Lets the next administrator repeat a call until it succeeds, is refused or is not wanted any more. */
  async #insist<Answer>(
    what: string,
    call: (client: RailkvClient, open: Open) => Promise<Answer>,
    isWanted = (): boolean => true,
  ): Promise<Answer | RailkvError> {
    const open: Open = { what, waits: 'no node was asked yet' };
    const turn = this.#turns % ADMINISTRATORS;
    this.#turns += 1;
    this.#open.add(open);
    this.#clients[turn] ??= this.world.connect(`administrator-${turn + 1}`);
    const client = await this.#clients[turn];
    try {
      for (;;) {
        try {
          return await call(client, open);
        } catch (error) {
          if (!(error instanceof RailkvError)) throw error;
          open.waits = `${error.reason}: ${error.message}`;
          if (!PASSING.has(error.reason) || !isWanted()) return error;
        }
        await pause(this.world, AGAIN_MS);
      }
    } finally {
      this.#open.delete(open);
    }
  }
}

function describeChange(change: GroupChange): string {
  const d = 'ackQuorum' in change && change.ackQuorum !== undefined ? `, ack quorum ${change.ackQuorum}` : '';
  const stated = 'voters' in change ? `, ${change.voters} voters wanted` : '';
  switch (change.kind) {
    case 'setAckQuorum':
      return `ack quorum ${change.ackQuorum}`;
    case 'transferLeader':
      return `${change.node} leads`;
    case 'addReplica':
      return `a ${change.learner === true ? 'learner' : 'voter'} on ${change.node}${d}${stated}`;
    case 'removeReplica':
      return `none on ${change.node}${d}${stated}`;
    case 'split':
      return `split at ${describeKey(change.key)}`;
    case 'moveReplica':
      return `from ${change.from} to ${change.to}${d}`;
  }
}
