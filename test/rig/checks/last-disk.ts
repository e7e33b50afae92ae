/** Deletes all disks but one, and finds every acknowledged sale on the last: in its rows, or in the log entries that follow them. */
import { pb } from '../../../src/proto/index.js';
import type { Stage } from '../stage.js';

interface DumpedLine {
  readonly database?: string;
  readonly table?: string;
  readonly key?: string;
  readonly base64?: string;
}

export async function auditLastDisk(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const [survivor = '', ...lost] = cluster.nodeIds;
  await cluster.nodes.endAll('SIGKILL');
  await cluster.lose(...lost);
  await stage.done('store', 'audit', cluster.nodes.dataDirectory(survivor));
  const dump = await cluster.cli.done('store', 'dump', '-o', 'json', cluster.nodes.dataDirectory(survivor));
  const held = new Set<string>();
  for (const line of dump.split('\n').filter((text) => text.startsWith('{'))) {
    const row = JSON.parse(line) as DumpedLine;
    const bytes = Buffer.from(row.base64 ?? '', 'base64');
    if (row.table === 'entry') takeEntry(bytes, held);
    else if (row.table === 'row') takeRow(row.key ?? '', bytes, held);
  }
  const missing = stage.history.filter(({ id, order }) => order && !held.has(id)).map(({ id }) => id);
  stage.check(
    `the disk of ${survivor} alone has every acknowledged sale ${missing.slice(0, 20).join(' ')}`,
    missing.length === 0,
  );
}

function takeEntry(data: Uint8Array, held: Set<string>): void {
  if (data.length === 0) return;
  try {
    const { commands, purchases } = pb.CommandEntry.decode(data);
    for (const id of purchases?.requestId ?? []) held.add(id);
    for (const { command } of commands) {
      const { requestId, body } = pb.Command.decode(command ?? new Uint8Array(0));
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
