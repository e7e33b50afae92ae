/**
 * Applies one group's log entries to its rows with the production state machine, but without Raft or a stored log. It recomputes the log's
 * chained checksum and the rows' digest, and compares them with those that the cluster reported.
 */

import type { Env } from '../../../env/env.js';
import { fail } from '../../../env/invariant.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { pb } from '../../../proto/index.js';
import { ENTRY_FORMAT_MAX, entryFormat, PLACEMENT_FORMAT } from '../../../proto/versions.js';
import { changeConfiguration } from '../../../raft/conf-change.js';
import type { Entry } from '../../../raft/message.js';
import { isPlacement } from '../../../server/host/new-group.js';
import { GroupMembers } from '../../../server/host/replica/group-members.js';
import { decodeConfChange, decodeEntry } from '../../../server/host/replica/raft-codec.js';
import { deletesKeys, encodeSplitEntry, prepareSplit } from '../../../server/host/replica/split-order.js';
import type { PlacedGroup } from '../../../shard/descriptor.js';
import { PlacementMachine } from '../../../shard/placement-machine.js';
import { encodeEntry, entryDiskBytes, firstChain } from '../../../store/log/log-layout.js';
import { formatDigest } from '../../../store/state/digest.js';
import { split } from '../../../store/state/group-split.js';
import type { GroupState, Position } from '../../../store/state/group-state.js';
import { isPaged } from '../../../store/state/physical-key.js';
import type { RowCache } from '../../../store/state/row-cache.js';
import type { StateStore } from '../../../store/state/state-store.js';
import { TicketMachine } from '../../../store/tickets/ticket-machine.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { corruptSnapshot } from '../manifest.js';

/** The parts that all groups of a replay share. */
export interface ReplayHost {
  readonly store: StateStore;
  readonly cache: RowCache;
  readonly env: Env;
  /** Called with the table of groups after group 0 has registered lines. */
  linesRegistered(groups: readonly PlacedGroup[]): Promise<void>;
}

export class ReplayedGroup {
  readonly state: GroupState;
  applied: Position;
  /** The log's chained checksum at `applied`. */
  chain: number;
  readonly #members: GroupMembers;
  #machine: TicketMachine | PlacementMachine;

  /** @param digests The digests that the cluster reported, by log index. Each is deleted once it has been compared. */
  constructor(
    private readonly host: ReplayHost,
    readonly group: number,
    private readonly digests: Map<number, string>,
  ) {
    this.state = host.store.openGroup(group);
    this.applied = this.state.meta.applied;
    this.chain = this.state.meta.chain;
    this.#members = new GroupMembers(this.state.meta);
    this.#machine = this.#newMachine();
  }

  /**
   * Applies the entries that follow `applied`, up to the index `until`.
   * @throws CommandFailed SNAPSHOT_DAMAGED, RESTORE_DIFFERS, NEWER_FORMAT
   */
  async apply(log: Pick<pb.GroupLog, 'entries' | 'checksum'>, until: number): Promise<void> {
    const { group } = this;
    this.#compareDigest();
    for (const wire of log.entries) {
      const entry = decodeEntry(wire);
      const { index, term } = entry;
      if (index <= this.applied.index) continue;
      if (index > until) return;
      if (index !== this.applied.index + 1)
        throw corruptSnapshot(
          `the log of group ${group} lacks entries ${this.applied.index + 1} to ${index - 1}`,
        );
      this.chain = encodeEntry(Buffer.allocUnsafe(entryDiskBytes(entry)), 0, group, entry, this.chain).chain;
      this.applied = { index, term };
      if (wire === log.entries.at(-1) && this.chain !== log.checksum)
        throw corruptSnapshot(`the log of group ${group} has a checksum mismatch at entry ${index}`);
      if (entry.type === 'confChange') this.#changeMembers(entry);
      else await this.#execute(entry);
      this.#compareDigest();
      this.host.cache.trim();
    }
  }

  /** Writes the changed rows to the scratch database. */
  async checkpoint(): Promise<void> {
    if (this.applied.index === this.state.meta.applied.index) return;
    this.#machine.flush();
    await this.state.checkpoint(this.applied, this.#members.takeChange());
  }

  /** Gives the keys from `key` on to the group `child`, although the log orders no such split. */
  async splitAt(key: Uint8Array, child: number): Promise<void> {
    const { meta } = this.#members;
    const data = encodeSplitEntry(meta, { key, child, leader: meta.replica }, 0);
    await this.#load(data);
    await this.#split(pb.CommandEntry.decode(data).split ?? new pb.SplitOrder());
  }

  /** Releases the group's rows from the cache. */
  close(): void {
    if (this.#machine instanceof TicketMachine) this.#machine.close();
  }

  #newMachine(): TicketMachine | PlacementMachine {
    const { group, state: store, host } = this;
    if (isPlacement(group)) return new PlacementMachine(store);
    const cache = host.cache.owner((error) => {
      throw error;
    });
    const range = { ...store.meta.range, ...store.meta.epoch };
    return new TicketMachine({ group, store, range, cache, random: () => host.env.random.next() });
  }

  /** The members matter although a restore replaces them, because a split is valid only in the epoch that ordered it. */
  #changeMembers({ index, data }: Entry): void {
    const change = decodeConfChange(data);
    const changed = changeConfiguration(this.#members.meta.configuration, change);
    if (!changed.ok) fail(`entry ${index} of group ${this.group} cannot be applied: ${changed.why}`);
    this.#members.change(index, change, changed.configuration);
    const { range, epoch } = this.#members.meta;
    if (this.#machine instanceof TicketMachine) this.#machine.setRange({ ...range, ...epoch });
  }

  async #execute({ index, term, data }: Entry): Promise<void> {
    const { group } = this;
    const machine = this.#machine;
    const formatMax = isPlacement(group) ? PLACEMENT_FORMAT : ENTRY_FORMAT_MAX;
    if (entryFormat(data) > formatMax)
      throw new CommandFailed(
        'NEWER_FORMAT',
        `entry ${index} of group ${group} has format ${entryFormat(data)}, but this railkv supports only formats up to ${formatMax}`,
        { next: 'use the version of railkv that the nodes ran' },
      );
    await this.#load(data);
    const context = { group, index, term, needsAnswers: false };
    if (machine instanceof PlacementMachine) {
      const [answer] = machine.apply(context, data);
      if (answer?.kind === 'registered') await this.host.linesRegistered(machine.view.groups());
      return;
    }
    machine.apply(context, data);
    if (machine.splitOrdered !== undefined) await this.#split(machine.splitOrdered);
  }

  async #load(data: Uint8Array): Promise<void> {
    const machine = this.#machine;
    for (let missing = machine.missing(data); missing.length > 0; missing = machine.missing(data))
      for (const bucket of new Set(missing))
        Array.from(machine.adopt(bucket, await this.state.load(bucket, !isPaged(bucket))));
  }

  async #split(order: pb.SplitOrder): Promise<void> {
    const machine = this.#machine;
    if (machine instanceof PlacementMachine) fail('group 0 is never split');
    const { index, term } = this.applied;
    const request = prepareSplit(this.#members.meta, undefined, machine, order, this.applied);
    const chain = deletesKeys(order) ? undefined : firstChain(request.child.group, index, term);
    await split(this.host.store, this.state, request, chain);
    this.#members.splitDone(this.state.meta);
    machine.close();
    this.#machine = this.#newMachine();
  }

  #compareDigest(): void {
    const { index } = this.applied;
    const expected = this.digests.get(index);
    if (expected === undefined) return;
    this.digests.delete(index);
    if (index > this.state.meta.applied.index) this.#machine.flush();
    const found = formatDigest(this.state.digest());
    if (found !== expected)
      throw new CommandFailed(
        'RESTORE_DIFFERS',
        `the replay gives group ${this.group} the digest ${found} at entry ${index}, but the cluster had ${expected}`,
        {
          exitCode: EXIT.internal,
          next: 'keep the backup, restore an earlier point, and report this as a bug',
        },
      );
  }
}
