/**
 * What a node knows about the processes that read its logs: their pins, and the state of the continuous backup. All of it is in memory,
 * because the readers repeat it every second. checkpoints.ts decides how far the pins are honoured.
 */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import type { GroupId, LogIndex } from '../../../raft/ids.js';
import type { NodeView } from '../node-view.js';

/** A reader's pins expire after this long without a call, except those of a backup that group 0 expects. */
export const PIN_EXPIRY_MS = 60_000;
const SNAPSHOTS_MAX = 16;
const SNAPSHOT_ID_LENGTH_MAX = 64;
const CAUSE_LENGTH_MAX = 512;
/** The continuous backup is the reader without a snapshot id. */
const BACKUP = '';

interface Reader {
  readonly pins: ReadonlyMap<GroupId, LogIndex>;
  readonly atMs: number;
}

const FORMER_CLUSTERS_MAX = 16;

export class LogReaders {
  readonly #readers = new Map<string, Reader>();
  #report: { readonly report: pb.BackupReport.$Properties; readonly atMs: number } | undefined;

  constructor(private readonly node: Pick<NodeView, 'env' | 'view'>) {}

  /** @throws RailkvError INVALID_REQUEST, or SERVER_BUSY if too many snapshots are being saved */
  pin(request: pb.LogPins): void {
    const { snapshot: id, groups, indexes } = request;
    if (id.length > SNAPSHOT_ID_LENGTH_MAX || groups.length !== indexes.length)
      throw new RailkvError(
        'INVALID_REQUEST',
        `pins need one index for each group, and a snapshot id of at most ${SNAPSHOT_ID_LENGTH_MAX} characters`,
      );
    this.#readers.delete(id);
    if (request.release === true) return;
    if (id !== BACKUP && this.#readers.size - Number(this.#readers.has(BACKUP)) >= SNAPSHOTS_MAX)
      throw new RailkvError(
        'SERVER_BUSY',
        `${SNAPSHOTS_MAX} snapshots are being saved already: retry when one has ended`,
      );
    const pins = new Map(groups.map((group, at) => [group, indexes[at]!]));
    this.#readers.set(id, { pins, atMs: this.node.env.clock.monotonicMs() });
  }

  /** Forgets the readers that have stopped calling. */
  sweep(nowMs: number): void {
    for (const [id, { atMs }] of this.#readers)
      if (nowMs - atMs > PIN_EXPIRY_MS && !(id === BACKUP && this.node.view.backupExpected))
        this.#readers.delete(id);
  }

  /** The index after which a reader needs the group's log. It is infinite if there is no reader. */
  pinOf(group: GroupId): number {
    if (this.node.view.backupExpected && !this.#readers.has(BACKUP)) return 0;
    let pin = Number.POSITIVE_INFINITY;
    for (const { pins } of this.#readers.values()) pin = Math.min(pin, pins.get(group) ?? 0);
    return pin;
  }

  record(report: pb.BackupReport): void {
    const cause = report.cause.slice(0, CAUSE_LENGTH_MAX);
    const damage = report.damage.slice(0, CAUSE_LENGTH_MAX);
    const formerClusters = report.formerClusters
      .slice(0, FORMER_CLUSTERS_MAX)
      .map((id) => id.slice(0, CAUSE_LENGTH_MAX));
    this.#report = {
      report: { ...report, cause, damage, formerClusters },
      atMs: this.node.env.clock.monotonicMs(),
    };
  }

  /** The backup's last report, with the time since then added to its lag. Undefined if no backup is expected. */
  status(): pb.BackupStatus.$Properties | undefined {
    if (!this.node.view.backupExpected) return undefined;
    if (this.#report === undefined) return {};
    const { report, atMs } = this.#report;
    const reportAgeMs = Math.ceil(this.node.env.clock.monotonicMs() - atMs);
    return { report: { ...report, lagMs: (report.lagMs ?? 0) + reportAgeMs }, reportAgeMs };
  }
}
