/**
 * Tracks the running operators (scheduled changes such as replica moves, see operator.ts) and a history of finished ones. Each
 * group and each node has at most one running operator. The registry assigns operator ids, which are never reused, and reports
 * which rows have changed.
 */

import { fail } from '../env/invariant.js';
import type { OperatorResult } from '../proto/placement-names.js';
import type { GroupId } from '../raft/ids.js';
import type { PlacedOperator } from './operator.js';

/** The number of finished operators that are kept. */
export const HISTORY_MAX = 1_000;

export interface OperatorCounters {
  readonly nextOperator: number;
  readonly ended: number;
}

export type NewOperator = Pick<
  PlacedOperator,
  | 'group'
  | 'node'
  | 'kind'
  | 'steps'
  | 'doing'
  | 'reason'
  | 'caller'
  | 'startedMs'
  | 'deadlineMs'
  | 'confVersion'
  | 'total'
>;

export class OperatorRegistry {
  readonly #running = new Map<number, PlacedOperator>();
  readonly #byGroup = new Map<GroupId, PlacedOperator>();
  readonly #byNode = new Map<string, PlacedOperator>();
  /** Finished operators, in the order in which they ended. */
  readonly #history = new Map<number, PlacedOperator>();
  #counters: OperatorCounters = { nextOperator: 1, ended: 0 };
  #watched: Set<number> | undefined;

  /** @param rowChanged called with the id of every operator whose row is changed or deleted */
  constructor(private readonly rowChanged: (id: number) => void) {}

  get counters(): OperatorCounters {
    return this.#counters;
  }

  get size(): number {
    return this.#running.size;
  }

  /** Returns the running operators, sorted by id. */
  running(): PlacedOperator[] {
    return [...this.#running.values()].sort((a, b) => a.id - b.id);
  }

  /** Returns the finished operators, most recent first. */
  history(): PlacedOperator[] {
    return [...this.#history.values()].reverse();
  }

  /** Finds a running or finished operator. */
  get(id: number): PlacedOperator | undefined {
    return this.#running.get(id) ?? this.#history.get(id);
  }

  ofGroup(group: GroupId): PlacedOperator | undefined {
    return this.#byGroup.get(group);
  }

  ofNode(node: string): PlacedOperator | undefined {
    return this.#byNode.get(node);
  }

  /**
   * Loads the state from decoded rows.
   * @throws InvariantError if two operators are running for the same group or node
   */
  restore(counters: OperatorCounters, operators: readonly PlacedOperator[]): void {
    this.#counters = counters;
    for (const operator of operators) {
      if (operator.id >= counters.nextOperator)
        fail(`operator ${operator.id} has an id that was not assigned yet`);
      if (operator.result === 'running') this.#run(operator);
    }
    const ended = operators.filter(({ result }) => result !== 'running');
    for (const operator of ended.sort((a, b) => a.endedAt - b.endedAt))
      this.#history.set(operator.id, operator);
  }

  start(fresh: NewOperator): PlacedOperator {
    const id = this.#counters.nextOperator;
    this.#counters = { ...this.#counters, nextOperator: id + 1 };
    const operator: PlacedOperator = {
      ...fresh,
      id,
      step: 0,
      waitsFor: '',
      stepSinceMs: fresh.startedMs,
      result: 'running',
      message: '',
      endedMs: 0,
      endedAt: 0,
    };
    this.#run(operator);
    this.#changed(id);
    return operator;
  }

  /**
   * Updates the progress of a running operator. The step never moves backwards.
   * @returns undefined if the update is invalid or changes nothing
   */
  update(
    id: number,
    progress: Pick<PlacedOperator, 'step' | 'doing' | 'waitsFor'>,
    timeMs: number,
  ): PlacedOperator | undefined {
    const held = this.#running.get(id);
    if (held === undefined || progress.step < held.step || progress.step > held.steps.length)
      return undefined;
    const same =
      progress.step === held.step && progress.doing === held.doing && progress.waitsFor === held.waitsFor;
    if (same) return undefined;
    const stepSinceMs = progress.step > held.step ? timeMs : held.stepSinceMs;
    const { step, doing, waitsFor } = progress;
    const operator = { ...held, step, doing, waitsFor, stepSinceMs };
    this.#put(operator);
    this.#changed(id);
    return operator;
  }

  /** @returns the finished operator, or undefined if it was not running */
  end(
    id: number,
    result: Exclude<OperatorResult, 'running'>,
    message: string,
    timeMs: number,
  ): PlacedOperator | undefined {
    const held = this.#running.get(id);
    if (held === undefined) return undefined;
    const endedAt = this.#counters.ended + 1;
    this.#counters = { ...this.#counters, ended: endedAt };
    const step = result === 'done' ? held.steps.length : held.step;
    const operator = { ...held, step, result, message, waitsFor: '', endedMs: timeMs, endedAt };
    this.#running.delete(id);
    if (held.node === '') this.#byGroup.delete(held.group);
    else this.#byNode.delete(held.node);
    this.#history.set(id, operator);
    this.#changed(id);
    for (const oldest of this.#history.keys()) {
      if (this.#history.size <= HISTORY_MAX) break;
      this.#history.delete(oldest);
      this.#changed(oldest);
    }
    return operator;
  }

  /** Starts recording the ids of changed operators for `takeChanges`. Only the leader of group 0 needs them. */
  watch(): void {
    this.#watched = new Set(this.#running.keys());
  }

  takeChanges(): ReadonlySet<number> {
    const watched = this.#watched ?? new Set<number>();
    if (this.#watched !== undefined) this.#watched = new Set();
    return watched;
  }

  unwatch(): void {
    this.#watched = undefined;
  }

  #changed(id: number): void {
    this.rowChanged(id);
    this.#watched?.add(id);
  }

  #run(operator: PlacedOperator): void {
    const other = operator.node === '' ? this.#byGroup.get(operator.group) : this.#byNode.get(operator.node);
    if (other !== undefined)
      fail(`operators ${operator.id} and ${other.id} are running for the same group or node`);
    this.#put(operator);
  }

  #put(operator: PlacedOperator): void {
    this.#running.set(operator.id, operator);
    if (operator.node === '') this.#byGroup.set(operator.group, operator);
    else this.#byNode.set(operator.node, operator);
  }
}
