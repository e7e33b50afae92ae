/** Searches a node's audit logs. It looks for one value in the raw bytes, and parses only the lines that contain it. */
import type { AuditLine } from '../../edge/identity/audit.js';
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { AUDIT_RECORDS_MAX } from '../../rules/cluster/audit-search.js';

/** One log with its rotated files. */
export interface AuditFiles {
  /** Yields the content of each file, which the next one may overwrite. */
  newestFirst(sinceMs: number): AsyncIterable<Buffer>;
}

/** After this many lines, the search sends its matches and lets other work run. */
const LINES_PER_TURN = 250;
const LINE_BREAK = 0x0a;

/** @throws RailkvError INVALID_REQUEST */
export async function* searchAudit(
  clock: Pick<Clock, 'soon'>,
  logs: readonly AuditFiles[],
  request: pb.SearchAuditRequest,
): AsyncIterable<pb.AuditMatches.$Properties> {
  const { requestId, order, buyer, caller, limit, sinceMs } = request;
  if (requestId + order + buyer + caller === '')
    throw new RailkvError(
      'INVALID_REQUEST',
      'name a request id, an order, a caller or a buyer to search for',
    );
  // A caller asks for one more than it shows, to learn whether there are more.
  if (limit < 1 || limit > AUDIT_RECORDS_MAX + 1)
    throw new RailkvError('INVALID_REQUEST', `the limit must be from 1 to ${AUDIT_RECORDS_MAX + 1}`);
  // A purchase has its run and its order's id in separate fields.
  const rarest = requestId || order.slice(order.lastIndexOf('/') + 1) || order || buyer || caller;
  const text = JSON.stringify(rarest).slice(1, -1);
  for (const log of logs) {
    let left = limit;
    for await (const content of log.newestFirst(sinceMs)) {
      let records: string[] = [];
      let parsed = 0;
      for (const line of linesWith(content, text)) {
        if (matches(line, request)) {
          records.push(line);
          left -= 1;
          if (left === 0) break;
        }
        parsed += 1;
        if (parsed % LINES_PER_TURN !== 0) continue;
        if (records.length > 0) yield { records };
        records = [];
        await new Promise<void>((resolve) => clock.soon(resolve));
      }
      yield { records };
      if (left === 0) break;
    }
  }
}

/** Yields the complete lines that contain a text, from the last to the first. */
function* linesWith(content: Buffer, text: string): Iterable<string> {
  for (let end = content.lastIndexOf(LINE_BREAK); end > 0;) {
    const found = content.lastIndexOf(text, end);
    if (found < 0) return;
    const start = content.lastIndexOf(LINE_BREAK, found) + 1;
    yield content.toString('utf8', start, content.indexOf(LINE_BREAK, found));
    end = start - 1;
  }
}

function matches(text: string, { requestId, order, caller, buyer, sinceMs }: pb.SearchAuditRequest): boolean {
  let line: Partial<AuditLine>;
  try {
    line = JSON.parse(text);
  } catch {
    return false; // A crash has truncated the line.
  }
  const { act, time = '' } = line;
  const on = act === 'purchase' ? `${line.on}/${line.requestId}` : (line.on ?? '');
  return (
    Date.parse(time) >= sinceMs &&
    (requestId === '' || line.requestId === requestId) &&
    (order === '' || (on.startsWith(order) && ['', ' ', '/'].includes(on.charAt(order.length)))) &&
    (caller === '' || line.caller === caller || line.seller === caller) &&
    (buyer === '' || line.buyer === buyer)
  );
}
