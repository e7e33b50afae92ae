/** Follows the committed entries of all groups in rounds, each of which ends at a consistent cut if it can (cut.ts). */

import { type RailkvClient, RailkvError } from '../../../client/index.js';
import type { Env } from '../../../env/env.js';
import { sleep } from '../../../env/sleep.js';
import type { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import {
  type Pass,
  type Positions,
  whyMoved,
  whyNotCommitted,
  whyRangesDiffer,
  whyUnconfirmed,
} from './cut.js';
import { checkEpoch, LogReading, type LogSink, type Wanted } from './log-reading.js';
import { Passes } from './passes.js';

export type { LogPosition, Positions } from './cut.js';
export { LogGap } from './log-reading.js';

export interface Round {
  /** The position of every group, including group 0. Entries were delivered exactly up to these. */
  readonly positions: Positions;
  /** Whether the positions can be restored. An inexact point may contain an effect without its cause in another group. */
  readonly point: 'exact' | 'inexact' | undefined;
  /** Why the point is not exact, or empty. */
  readonly why: string;
  /** The wall-clock times before the first pass and after the second. */
  readonly beganMs: number;
  readonly endedMs: number;
}

/** The state of the continuous backup, which the nodes keep for `railkv status` and the metrics. */
export interface BackupReport {
  readonly lagMs: number | undefined;
  readonly cause: string;
  readonly retentionOverdue: boolean;
  readonly damage?: string;
  readonly formerClusters?: string[];
}

interface Cut extends Pick<Round, 'beganMs' | 'endedMs'> {
  readonly first: Pass;
  readonly second: Pass;
  readonly why: string | undefined;
  /** True if only C2 failed, which a pause can prevent. */
  readonly hasMoved: boolean;
}

/** How long `begin` waits for a group that has no reachable replica, such as one that is being created. */
const BEGIN_MS_MAX = 10_000;
const BEGIN_AGAIN_MS = 250;

export class LogTail {
  readonly #passes: Passes;
  readonly #snapshot: string;

  constructor(
    private readonly client: RailkvClient,
    private readonly env: Pick<Env, 'clock' | 'log'>,
    reader: 'backup' | { readonly snapshot: string },
  ) {
    this.#passes = new Passes(client);
    this.#snapshot = reader === 'backup' ? '' : reader.snapshot;
  }

  /**
   * Pins the logs, and returns the committed positions of all groups.
   * @throws RailkvError NO_LEADER if a group has no reachable replica
   */
  async begin(): Promise<Positions> {
    const { clock } = this.env;
    for (const untilMs = clock.monotonicMs() + BEGIN_MS_MAX; ;) {
      const pass = await this.#passes.first(this.#request(new Map()));
      const groups = [...pass.table.keys()];
      const reading = new LogReading(this.client, this.#passes.nodes, pass, new Map(), async () => {});
      await reading.read(
        groups.map((group) => ({ group, after: pass.commitOf(group), until: pass.commitOf(group) })),
      );
      const missing = [PLACEMENT_GROUP, ...groups].find((group) => !reading.positions.has(group));
      if (missing === undefined) return reading.positions;
      if (clock.monotonicMs() >= untilMs)
        throw new RailkvError(
          'NO_LEADER',
          `no replica of group ${missing} responds: check the nodes with railkv status`,
        );
      await sleep(clock, BEGIN_AGAIN_MS);
    }
  }

  /**
   * Takes a cut, and delivers the entries up to it. Only the entries of one group are in order.
   * @param after The positions that are durable at the caller, which become its pins. Other groups are read from their start.
   * @param sink Is called for one piece of a log at a time, and never after the round has ended.
   * @throws LogGap, the sink's error, or RailkvError if no node responds
   */
  async round(after: Positions, sink: LogSink, report?: BackupReport): Promise<Round> {
    let cut = await this.#cut(this.#request(after, report));
    if (cut.hasMoved) cut = await this.#cut({ pause: true });
    const positions = await this.#read(cut, after, sink);
    const unusable = whyRangesDiffer(cut.first.table, positions);
    const why = cut.why ?? whyNotCommitted(cut.first, positions) ?? unusable ?? '';
    const isInexact = cut.why !== undefined && unusable === undefined;
    const point = why === '' ? 'exact' : isInexact ? 'inexact' : undefined;
    return { positions, point, why, beganMs: cut.beganMs, endedMs: cut.endedMs };
  }

  /** Renews the pins and the report without reading. Unreachable nodes are skipped. */
  hold(pins: Positions, report?: BackupReport): Promise<void> {
    return this.#send(this.#request(pins, report));
  }

  /** Removes the pins of a snapshot. Those on an unreachable node expire. */
  release(): Promise<void> {
    return this.#send({ pins: { snapshot: this.#snapshot, release: true } });
  }

  async #send(request: pb.MarkRequest.$Properties): Promise<void> {
    await this.#passes.one(request).catch((error: unknown) => {
      if (!(error instanceof RailkvError)) throw error;
      this.env.log.debug({ error: error.message }, 'pins not updated');
    });
  }

  #request(pins: Positions, report?: BackupReport): pb.MarkRequest.$Properties {
    const indexes = [...pins.values()].map(({ index }) => index);
    return {
      pins: { snapshot: this.#snapshot, groups: [...pins.keys()], indexes },
      ...(report && {
        report: {
          ...report,
          restorable: report.lagMs !== undefined,
          lagMs: Math.max(0, Math.ceil(report.lagMs ?? 0)),
        },
      }),
    };
  }

  async #cut(request: pb.MarkRequest.$Properties): Promise<Cut> {
    const beganMs = Math.floor(this.env.clock.wallMs());
    const [first, second] = await this.#passes.two(request);
    const endedMs = Math.ceil(this.env.clock.wallMs());
    const unconfirmed = whyUnconfirmed(first.table, second);
    const why = unconfirmed ?? whyMoved(first, second);
    return { first, second, why, hasMoved: why !== unconfirmed, beganMs, endedMs };
  }

  async #read(cut: Cut, after: Positions, sink: LogSink): Promise<Positions> {
    const { first } = cut;
    const reading = new LogReading(this.client, this.#passes.nodes, first, after, sink);
    const wanted = (group: number): Wanted => ({ group, until: indexOf(cut, group) });
    for (const [group, known] of after)
      checkEpoch(group, known, first.replicasOf(group)[0]?.mark.recoveryEpoch ?? 0);
    const changed = [...after].filter(
      ([group, known]) => known.index < indexOf(cut, group) || known.rangeVersion === undefined,
    );
    await reading.read(changed.map(([group]) => wanted(group)));
    // A new group waits until group 0 lists it at its position. Otherwise a base at these positions could lack the group, although its
    // first entries have been delivered already.
    if ((reading.positions.get(PLACEMENT_GROUP)?.index ?? 0) >= first.commitOf(PLACEMENT_GROUP))
      await reading.read([...first.table.keys()].filter((group) => !after.has(group)).map(wanted));
    return reading.positions;
  }
}

/**
 * Returns the index up to which a group is read. Without a cut, that is its commit index. The plain keys then take theirs from the second
 * pass, because an order is added to its buyer's list before it is paid.
 */
function indexOf({ first, second, why }: Cut, group: number): number {
  if (why === undefined) return first.leaderOf(group)?.lastIndex ?? 0;
  return Math.max(first.commitOf(group), first.table.get(group)?.plainKeys ? second.commitOf(group) : 0);
}
