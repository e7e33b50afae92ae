/**
 * EventsComplete: the event row that an entry writes lists all of the entry's changes and nothing else. The changes are the
 * effects of commands according to `Books`, expired holds, and keys that were set or deleted. From KEY_RANGES_ENTRY_FORMAT on, an
 * entry must write no event row. Timers keep format 1, and must write none once their group uses LEVEL_32_ENTRY_FORMAT. Rows are read
 * from the replica that applied the entry first, including rows that are not checkpointed yet. This listener must run after `Books`.
 */
import { pb } from '../../../src/proto/index.js';
import { KEY_RANGES_ENTRY_FORMAT, LEVEL_32_ENTRY_FORMAT } from '../../../src/proto/versions.js';
import { eventRow, eventsBucket } from '../../../src/store/tickets/buckets.js';
import type { TicketMachine } from '../../../src/store/tickets/ticket-machine.js';
import type { World } from '../world.js';
import { type Books, changeOf, type Fail, runName } from './books.js';
import type { CanonCommand, CanonEntry, CanonListener } from './canon.js';

export class EventsComplete implements CanonListener {
  constructor(
    private readonly books: Pick<Books, 'changes' | 'amended'>,
    private readonly world: () => World | undefined,
    private readonly fail: Fail,
  ) {}

  entry(entry: CanonEntry): void {
    const replica = this.world()?.node(entry.node).replica(entry.group);
    if (replica === undefined) return;
    const bucket = eventsBucket(entry.group);
    let row: Uint8Array | undefined;
    for (const [key, value] of replica.state.bucket(bucket)?.changes() ?? [])
      if (key === eventRow(entry.index)) row = value;
    const { markedFormat } = replica.machine as TicketMachine;
    if (entry.format >= KEY_RANGES_ENTRY_FORMAT || markedFormat >= LEVEL_32_ENTRY_FORMAT) {
      if (row !== undefined)
        this.fail(
          'EventsComplete',
          `group ${entry.group}, entry ${entry.index} of format ${entry.format} wrote a row of events`,
        );
      return;
    }
    const isBooked = (change: string): boolean => !this.books.amended.has(change.split(' ')[1] ?? '');
    const told = (row === undefined ? [] : toldIn(pb.EventRow.decode(row))).filter(isBooked).sort();
    const changed = [...this.books.changes, ...entry.commands.flatMap(keyChange)].sort();
    const missing = without(changed, told);
    const invented = without(told, changed);
    if (missing.length + invented.length > 0)
      this.fail(
        'EventsComplete',
        `group ${entry.group}, entry ${entry.index}: its events lack [${missing.join(', ')}] and have [${invented.join(', ')}] too much`,
      );
  }
}

function toldIn({ runs, events }: pb.EventRow.$Properties): string[] {
  return (events ?? []).map(({ kind, run, caller, orderId, key }) => {
    const name = (pb.EventKind[kind ?? 0] ?? '').replace('EVENT_KIND_', '');
    if (name === 'KEY_SET' || name === 'KEY_DELETED') return changeOf(name, key ?? '');
    return changeOf(name, runName(runs?.[run ?? 0]), orderId ? `${caller}/${orderId}` : '');
  });
}

function keyChange({ command, answer }: CanonCommand): string[] {
  if (command === undefined || answer.refusal || answer.repeated === true) return [];
  const { kvPut, kvDelete, kvCompareAndSet, kvDecrement } = command;
  if (kvDelete) return answer.kv?.found === true ? [changeOf('KEY_DELETED', kvDelete.key ?? '')] : [];
  if (kvCompareAndSet?.remove) return [changeOf('KEY_DELETED', kvCompareAndSet.key ?? '')];
  const set = kvPut ?? kvCompareAndSet ?? kvDecrement;
  return set ? [changeOf('KEY_SET', set.key ?? '')] : [];
}

/** Returns the multiset difference: each item of `others` removes one equal item from the sorted list `all`. */
function without(all: readonly string[], others: readonly string[]): string[] {
  const left = [...others];
  return all.filter((one) => {
    const at = left.indexOf(one);
    if (at >= 0) left.splice(at, 1);
    return at < 0;
  });
}
