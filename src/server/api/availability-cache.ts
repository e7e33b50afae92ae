/**
 * Keeps the encoded availability of runs, so that a node opens and encodes a run once for each revision, however many gateways ask.
 *
 * A full cache drops past dates first, and then the latest ones. It is not an LRU cache, because every gateway loads the dates in the
 * same order, so LRU would drop each date before the next gateway reached it.
 */
import type { Clock } from '../../env/env.js';
import { DAY_MS } from '../../rules/dates.js';
import { toLatin1 } from '../../store/latin1.js';
import type { RunRevision } from '../../store/tickets/reads/changed-runs.js';

/** It holds about 200,000 runs without sales. A node mostly has those of the groups that it leads, because gateways ask the leader. */
const BYTES_MAX = 64 * 2 ** 20;
/** The memory of an entry beside its encoded bytes: its key, its object and its place in the map. */
export const ENTRY_BYTES = 200;
/** Gateways still follow the last few dates, because of night trains and time zones. */
const PAST_MS = 3 * DAY_MS;

interface Entry {
  readonly owner: symbol;
  readonly revision: number;
  /** In latin1, because a small Buffer takes more memory and keeps its whole pool alive. */
  readonly encoded: string;
}

const bytesOf = (entry: Entry | undefined): number => (entry ? ENTRY_BYTES + entry.encoded.length : 0);

export class AvailabilityCache {
  /** The estimated size in memory. */
  bytes = 0;
  readonly #dates = new Map<string, Map<string, Entry>>();
  /** An entry is valid only for the state machine that made it, because a recovered group may use a revision again. */
  readonly #owners = new WeakMap<object, symbol>();

  constructor(
    private readonly clock: Pick<Clock, 'wallMs'>,
    private readonly bytesMax = BYTES_MAX,
  ) {}

  get(machine: object, run: RunRevision): Uint8Array | undefined {
    const entry = this.#dates.get(run.date)?.get(run.bucket);
    const isValid = entry?.revision === run.revision && entry.owner === this.#owners.get(machine);
    return isValid ? Buffer.from(entry.encoded, 'latin1') : undefined;
  }

  set(machine: object, { bucket, date, revision }: RunRevision, encoded: Uint8Array): void {
    const owner = this.#owners.get(machine) ?? Symbol();
    this.#owners.set(machine, owner);
    const entry = { owner, revision, encoded: toLatin1(encoded) };
    const runs = this.#dates.get(date) ?? new Map<string, Entry>();
    this.bytes += bytesOf(entry) - bytesOf(runs.get(bucket));
    this.#dates.set(date, runs.set(bucket, entry));
    while (this.bytes > this.bytesMax) this.#dropDate(date);
  }

  /** @param current The date that is being read. It is dropped last, so that gateways that load or poll together still share it. */
  #dropDate(current: string): void {
    const others = [...this.#dates.keys()].filter((date) => date !== current).sort();
    const hasPast = Date.parse(others[0] ?? '') < this.clock.wallMs() - PAST_MS;
    const date = others.at(hasPast ? 0 : -1) ?? current;
    for (const entry of this.#dates.get(date)!.values()) this.bytes -= bytesOf(entry);
    this.#dates.delete(date);
  }
}
