/** Turns audit records into the lines of the audit log. Each thread does that itself, because a text is far cheaper to pass on than an object. */
import { type Audit, type AuditLine, isOrderLine } from '../../edge/identity/audit.js';
import type { Clock } from '../../env/env.js';

/** A backup makes these calls several times a second, so each is recorded once a minute for each caller and result. */
const POLLED_ACTS: ReadonlySet<string> = new Set(['Admin/Mark', 'Admin/ReadLog']);
const POLLED_PERIOD_MS = 60_000;

/** Receives a line of JSON without its line break, and whether it belongs in `orders.log`. */
export type AppendAudit = (text: string, isOrder: boolean) => void;

export function auditTexts(clock: Clock, node: string, append: AppendAudit): Audit {
  let polled = { sinceMs: Number.NEGATIVE_INFINITY, recorded: new Set<string>() };
  const isRepeated = ({ act, caller, result }: AuditLine): boolean => {
    const nowMs = clock.monotonicMs();
    if (nowMs - polled.sinceMs >= POLLED_PERIOD_MS) polled = { sinceMs: nowMs, recorded: new Set() };
    const key = `${act} ${result} ${caller}`;
    if (polled.recorded.has(key)) return true;
    polled.recorded.add(key);
    return false;
  };
  let formatted = { ms: Number.NaN, time: '' };
  return (line) => {
    if (POLLED_ACTS.has(line.act) && isRepeated(line)) return;
    const ms = Math.floor(clock.wallMs());
    if (ms !== formatted.ms) formatted = { ms, time: new Date(ms).toISOString() };
    append(JSON.stringify(Object.assign({ time: formatted.time, node }, line)), isOrderLine(line));
  };
}
