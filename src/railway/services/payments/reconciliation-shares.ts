/**
 * Divides periodic reconciliation among the payment service processes of a cluster, through one shared key in the key-value
 * store.
 *
 * Payments are partitioned into slices by a hash of their id. The key's value lists the processes that have sent a heartbeat
 * recently. The slices are assigned to those processes round-robin, in name order, and the slices of one process are its share.
 *
 * The value also holds a checkpoint for each slice: the time up to which the slice is reconciled. A slice's next owner starts
 * from that checkpoint, so no payment is skipped when a process dies or joins. Two processes may reconcile a slice at the same
 * time, which is harmless because reconciliation is idempotent.
 */

import { crc32c } from 'node:zlib';
import { z } from 'zod';
import type { KvApi } from '../../../client/api.js';
import { makeRandomId } from '../../../client/delivery/request-id.js';
import type { ReadLevel } from '../../../client/index.js';
import { updateJson } from '../../../client/kv/stored-records.js';
import type { Env } from '../../../env/env.js';
import { parseJson } from '../../../env/json.js';
import { serviceKey } from '../../../rules/cluster/service-records.js';
import type { PaymentClusters } from './payments.js';

/** The number of slices, which is also the largest number of processes that can get a share. */
const SLICES = 64;
/** A process without a heartbeat for this long loses its slices. */
const HEARTBEAT_TIMEOUT_MS = 120_000;
/** How far back a slice without a usable checkpoint is reconciled. */
const FIRST_REACH_MS = 24 * 3_600_000;
/** How far the clocks of processes and provider may differ. A pass starts this long before its checkpoint. */
const CLOCK_SKEW_MS_MAX = 600_000;

const stateSchema = z.object({
  /** The time of each process's last heartbeat, by its name. */
  heartbeatsMs: z.record(z.string(), z.number()),
  /** The checkpoint of each slice, indexed by slice number. */
  checkpointsMs: z.array(z.number()).length(SLICES),
  /** When this key was first written. The first checkpoints are older, but do not show that reconciliation is late. */
  startedMs: z.number().optional(),
  /** Why a pass has failed, unless one has completed since. */
  failure: z.string().optional(),
});
type State = z.output<typeof stateSchema>;

export type SharesStore = Pick<KvApi, 'get' | 'compareAndSet'>;

export interface Share {
  readonly slices: ReadonlySet<number>;
  /** The oldest checkpoint of these slices; infinite if there are no slices. */
  readonly checkpointMs: number;
  /** The time from which the provider's payments have to be listed. */
  readonly sinceMs: number;
}

export interface ReconciliationStatus {
  readonly provider: string;
  /** The oldest checkpoint, or the time at which reconciliation started if that is later. */
  readonly progressMs: number;
  readonly failure: string | undefined;
}

export const sliceOf = (payment: string): number => crc32c(payment) % SLICES;

export class ReconciliationShares {
  readonly #key: string;
  readonly #name: string;

  /**
   * The key includes the provider and the cluster ids, because a checkpoint is valid only for the set of payments that was
   * compared.
   */
  constructor(
    private readonly kv: SharesStore,
    private readonly provider: string,
    { own, formerly }: PaymentClusters,
    private readonly env: Pick<Env, 'clock' | 'random'>,
  ) {
    const former = formerly.length === 0 ? '' : `/${crc32c(formerly.toSorted().join(' ')).toString(16)}`;
    this.#key = serviceKey('reconciliation/', `${provider}/${own}${former}`);
    this.#name = makeRandomId(env.random);
  }

  /**
   * Writes this process's heartbeat and returns its share of the slices.
   * @param claims If false, the heartbeat is removed instead, so that other processes take over the slices. The result is still
   *   the share that this process would have had.
   */
  async heartbeat(claims: boolean): Promise<Share> {
    const { heartbeatsMs, checkpointsMs } = await this.#update((state, nowMs) => {
      if (claims) state.heartbeatsMs[this.#name] = nowMs;
      else delete state.heartbeatsMs[this.#name];
    });
    const names = [...new Set([...Object.keys(heartbeatsMs), this.#name])].sort();
    const slices = new Set([...checkpointsMs.keys()].filter((at) => names[at % names.length] === this.#name));
    const checkpointMs = Math.min(...checkpointsMs.filter((_, slice) => slices.has(slice)));
    return { slices, checkpointMs, sinceMs: checkpointMs - CLOCK_SKEW_MS_MAX };
  }

  /** Records that a pass, begun at `begunMs`, has compared all of the provider's payments in this share with their orders. */
  async advance({ slices }: Share, begunMs: number): Promise<void> {
    await this.#update((state) => {
      state.checkpointsMs = state.checkpointsMs.map((ms, slice) =>
        slices.has(slice) ? Math.max(ms, begunMs) : ms,
      );
      state.failure = undefined;
    });
  }

  /** Records a failure that a retry will not fix, so that every process reports it. */
  async fail(failure: string): Promise<void> {
    await this.#update((state) => {
      state.failure = failure;
    });
  }

  async status(read: ReadLevel = 'linearizable'): Promise<ReconciliationStatus> {
    const stored = await this.kv.get(this.#key, { read });
    const { checkpointsMs, startedMs = 0, failure } = currentState(stored?.value, this.env.clock.wallMs());
    return { provider: this.provider, progressMs: Math.max(startedMs, Math.min(...checkpointsMs)), failure };
  }

  /** @throws RailkvError SERVER_BUSY if other processes keep changing the key */
  async #update(change: (state: State, nowMs: number) => void): Promise<State> {
    return await updateJson(this.kv, this.#key, (stored) => {
      const nowMs = this.env.clock.wallMs();
      const state = currentState(stored, nowMs);
      change(state, nowMs);
      return state;
    });
  }
}

/** Drops expired heartbeats. A checkpoint in the future came from a wrong clock and would skip payments, so it counts as missing. */
function currentState(stored: Uint8Array | undefined, nowMs: number): State {
  const {
    heartbeatsMs = {},
    checkpointsMs = [],
    startedMs = nowMs,
    failure,
  } = (stored && parsed(stored)) ?? {};
  return {
    startedMs: Math.min(startedMs, nowMs),
    failure,
    heartbeatsMs: Object.fromEntries(
      Object.entries(heartbeatsMs).filter(([, ms]) => Math.abs(nowMs - ms) < HEARTBEAT_TIMEOUT_MS),
    ),
    checkpointsMs: Array.from({ length: SLICES }, (_, slice) => {
      const ms = checkpointsMs[slice];
      return ms === undefined || ms > nowMs + CLOCK_SKEW_MS_MAX ? nowMs - FIRST_REACH_MS : ms;
    }),
  };
}

/** @returns undefined if the stored value is not a valid state. The next write then replaces it. */
function parsed(stored: Uint8Array): State | undefined {
  return stateSchema.safeParse(parseJson(stored)).data;
}
