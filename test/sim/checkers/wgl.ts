/**
 * Checks linearizability by search, with Wing and Gong's algorithm and Lowe's cache of (completed set, state). An operation whose
 * outcome is unknown may take effect at any time after its call, or never. It suits short histories of one key, because the
 * search is exponential in the number of concurrent operations. It gives up at a fixed bound.
 */

export interface Interval<Op> {
  readonly op: Op;
  readonly calledMs: number;
  /** Infinity if the outcome is unknown. */
  readonly returnedMs: number;
}

export interface Model<State, Op> {
  readonly initial: State;
  /** Returns the state after `op`, or undefined if the observed result of `op` is impossible in `state`. */
  step(state: State, op: Op): State | undefined;
  key(state: State): string;
}

export type Verdict = 'linearizable' | 'notLinearizable' | 'gaveUp';

const STEPS_MAX = 200_000;

export function linearizable<State, Op>(history: readonly Interval<Op>[], model: Model<State, Op>): Verdict {
  const ops = [...history].sort((a, b) => a.calledMs - b.calledMs || a.returnedMs - b.returnedMs);
  // Try operations with known outcomes first, because most operations with an unknown outcome never took effect.
  const isCertain = (at: number): number => (Number.isFinite(ops[at]!.returnedMs) ? 0 : 1);
  const order = [...ops.keys()].sort((a, b) => isCertain(a) - isCertain(b) || a - b);
  const certain = ops.filter(({ returnedMs }) => Number.isFinite(returnedMs)).length;
  const done = new Uint8Array(ops.length);
  const seen = new Set<string>();
  let steps = 0;
  const search = (state: State, left: number): Verdict => {
    if (left === 0) return 'linearizable';
    const memory = `${done.join('')}|${model.key(state)}`;
    if (seen.has(memory)) return 'notLinearizable';
    seen.add(memory);
    // An operation that was called after another one returned must not be ordered before it.
    let earliestEnd = Number.POSITIVE_INFINITY;
    for (let at = 0; at < ops.length; at += 1)
      if (done[at] === 0) earliestEnd = Math.min(earliestEnd, ops[at]!.returnedMs);
    for (const at of order) {
      const { op, calledMs, returnedMs } = ops[at]!;
      if (calledMs > earliestEnd || done[at] !== 0) continue;
      steps += 1;
      if (steps > STEPS_MAX) return 'gaveUp';
      const next = model.step(state, op);
      if (next === undefined) continue;
      done[at] = 1;
      const verdict = search(next, Number.isFinite(returnedMs) ? left - 1 : left);
      if (verdict !== 'notLinearizable') return verdict;
      done[at] = 0;
    }
    return 'notLinearizable';
  };
  return search(model.initial, certain);
}
