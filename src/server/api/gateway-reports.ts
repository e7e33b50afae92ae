/** The latest report of each gateway, for `railkv status`. It is only in memory, because gateways repeat their reports every few seconds. */
import { RailkvError } from '../../proto/errors.js';
import { pb } from '../../proto/index.js';

export const GATEWAYS_MAX = 256;
/** One caller cannot fill the list, although several gateways may share a certificate. */
export const GATEWAYS_PER_CALLER_MAX = 64;
export const FORGET_AFTER_MS = 10_000;
const REPORT_BYTES_MAX = 8 * 1024;
const NAME_SHAPE = /^[!-~]{1,320}$/;

type Report = pb.GatewayReport.$Properties;

export class GatewayReports {
  /** The key includes the caller, so that no caller can replace the report of another. */
  readonly #latest = new Map<string, { readonly report: Report; readonly atMs: number }>();

  /**
   * @param nowMs The monotonic time.
   * @throws RailkvError INVALID_REQUEST if the report is malformed or too large, or if the list is full
   */
  add(caller: string, sent: Report, nowMs: number): void {
    const report = { ...sent, caller };
    if (!NAME_SHAPE.test(report.name ?? ''))
      throw invalid("a gateway's name must have 1 to 320 printable ASCII characters, without spaces");
    if (pb.GatewayReport.encode(report).finish().length > REPORT_BYTES_MAX)
      throw invalid(`a gateway's report may have at most ${REPORT_BYTES_MAX} bytes`);
    const key = `${caller} ${report.name}`;
    if (!this.#latest.has(key)) {
      const all = this.list(nowMs);
      const own = all.filter((each) => each.caller === caller);
      if (all.length >= GATEWAYS_MAX || own.length >= GATEWAYS_PER_CALLER_MAX)
        throw invalid(
          `a node keeps the reports of ${GATEWAYS_MAX} gateways, and of ${GATEWAYS_PER_CALLER_MAX} for one caller`,
        );
    }
    this.#latest.set(key, { report, atMs: nowMs });
  }

  /** Forgets the silent gateways, and returns the reports of the others. */
  list(nowMs: number): Report[] {
    for (const [key, { atMs }] of this.#latest) if (nowMs - atMs >= FORGET_AFTER_MS) this.#latest.delete(key);
    return [...this.#latest.values()].map(({ report, atMs }) => ({
      ...report,
      ageMs: Math.floor(nowMs - atMs),
    }));
  }
}

const invalid = (message: string): RailkvError => new RailkvError('INVALID_REQUEST', message);
