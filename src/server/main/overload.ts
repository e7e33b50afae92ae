/** Records for `railkv status` which classes of work the node has recently refused, and which caller sends the most. */
import type { AdmissionObserver } from '../../edge/admission/admission.js';
import type { Clock } from '../../env/env.js';
import type { ProcessStats } from '../host/node-config.js';
import { HeavyHitters } from '../traffic/heavy-hitters.js';

/** A node counts as overloaded for this long after a refusal. */
const OVERLOADED_MS = 10_000;
const REPORT_MS = 500;
const CALLERS_KEPT = 32;

export type ReportLoad = (busiestCaller: string, refused: readonly string[]) => void;

/** The listener's side. It counts the callers, because the node's thread never sees the requests that the listener refuses. */
export function observeLoad(clock: Clock, report: ReportLoad): AdmissionObserver {
  const callers = new HeavyHitters(CALLERS_KEPT);
  const refused = new Set<string>();
  let sinceMs: number | undefined;
  const send = (): void => {
    report(callers.top(1, clock.monotonicMs())[0]?.name ?? '', [...refused]);
    refused.clear();
    sinceMs = undefined;
  };
  return {
    offered(caller, count) {
      if (sinceMs === undefined) clock.after(REPORT_MS, send);
      sinceMs ??= clock.monotonicMs();
      callers.add(caller, count, sinceMs);
    },
    refused: (work) => void refused.add(work),
  };
}

/** The side of the node's thread. */
export class OverloadRecord {
  /** When each class was last refused. */
  readonly #refusedMs = new Map<string, number>();
  #busiestCaller = '';

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  readonly refused = (work: string): void => void this.#refusedMs.set(work, this.clock.monotonicMs());

  readonly report: ReportLoad = (busiestCaller, refused) => {
    this.#busiestCaller = busiestCaller;
    for (const work of refused) this.refused(work);
  };

  processStats(): Pick<ProcessStats, 'overload'> {
    const sinceMs = this.clock.monotonicMs() - OVERLOADED_MS;
    const refused = [...this.#refusedMs].flatMap(([work, atMs]) => (atMs > sinceMs ? [work] : [])).sort();
    return refused.length === 0 ? {} : { overload: { refused, busiestCaller: this.#busiestCaller } };
  }
}
