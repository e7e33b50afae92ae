/** Looks for every answered sale in what one disk holds: in its applied rows, or in the log entries that follow them. */
import { pb } from '../../../src/proto/index.js';
import type { Fact } from './ledger.js';

interface DumpedLine {
  readonly database?: string;
  readonly table?: string;
  readonly key?: string;
  readonly base64?: string;
}

/**
 * Returns the ids of the acknowledged purchases that the disk does not hold.
 * @param dump The output of `store dump -o json`, with one object per line.
 */
export function auditDisk(dump: string, facts: readonly Fact[]): string[] {
  const held = new Set<string>();
  for (const line of dump.split('\n').filter((text) => text.startsWith('{'))) {
    const row = JSON.parse(line) as DumpedLine;
    const bytes = Buffer.from(row.base64 ?? '', 'base64');
    if (row.table === 'entry') takeEntry(bytes, held);
    else if (row.table === 'row') takeRow(row.key ?? '', bytes, held);
  }
  const acknowledged = new Set(facts.filter((fact) => fact.kind === 'acknowledged').map((fact) => fact.id));
  return [...acknowledged].filter((id) => !held.has(id));
}

function takeEntry(data: Uint8Array, held: Set<string>): void {
  if (data.length === 0) return;
  try {
    const { commands, purchases } = pb.CommandEntry.decode(data);
    for (const id of purchases?.requestId ?? []) held.add(id);
    for (const { command } of commands) {
      const { requestId, body } = pb.Command.decode(command ?? new Uint8Array(0)) as pb.Command;
      if (body === 'purchase') held.add(requestId);
    }
  } catch {
    // Ignore entries that hold no commands: group 0's entries and membership changes have a different format.
  }
}

/**
 * Adds the request ids in one row to `held`. Keys are printed as "bucket | row", with \x00\x00 after each component. The row part
 * is r<caller>\x00\x00<request id>\x00\x00, or "o" and a four-byte number for a row that holds several orders.
 */
function takeRow(key: string, value: Uint8Array, held: Set<string>): void {
  if (/^\\x10.* \| o/.test(key))
    for (const bytes of pb.OrdersRow.decode(value).orders) held.add(pb.SharedOrder.decode(bytes).requestId);
  const id = / \| r[^\\]+\\x00\\x00([^\\]+)\\x00\\x00$/.exec(key)?.[1];
  if (id !== undefined && pb.RequestRow.decode(value).order) held.add(id);
}
