/**
 * The scheduler that runs on the leader of group 0. In each turn it reads what has changed, and returns commands to propose to
 * group 0 and orders to send to group leaders. An order tells a leader to execute one step of an operator, which is a scheduled
 * change to its group (see ../operator.ts).
 *
 * It is deterministic and synchronous, and has no clock of its own. Everything that must survive a failover is in group 0's state.
 * The caller proposes the commands of a turn, passes each result to `answered`, and only then starts the next turn.
 */

import { FIRST_EPOCH } from '../../proto/epoch.js';
import { pb } from '../../proto/index.js';
import { stepToWire } from '../../proto/operator-steps.js';
import { OPERATOR_RESULTS } from '../../proto/placement-names.js';
import { epochStart, recoveryEpochOf } from '../../raft/ids.js';
import { deadlineOf, type PlacedOperator, planToWire } from '../operator.js';
import type { PlacementAnswer } from '../placement-answer.js';
import { lostNodes } from '../recoveries.js';
import { notEmptyYet } from './emptied.js';
import { LiveView, type PlacementFacts } from './live-view.js';
import { marksOf } from './node-marks.js';
import { nodeProgress } from './node-progress.js';
import { type Progress, progressOf } from './progress.js';
import { type LatestReports, type Readiness, readiness } from './reports.js';
import { decide, type WorkLists } from './round.js';
import type { SchedulerView, ViewGroup } from './scheduler-view.js';
import type { Proposal } from './verdict.js';

export interface DriverParts {
  readonly latestReports: LatestReports;
  /** Returns the state of the local replica of group 0. Its `view` is a new object after the replica has reloaded its rows. */
  readonly facts: () => PlacementFacts;
}

export interface DriverTurn {
  /** The caller proposes these in order, and passes each result to `answered`. */
  readonly commands: readonly pb.PlacementCommand.$Properties[];
  /** The operator steps to execute, keyed by the node that leads the group. Delivery may fail, because they are resent periodically. */
  readonly orders: ReadonlyMap<string, readonly pb.StepOrder[]>;
}

const ORDER_AGAIN_MS = 2_000;
/** The minimum interval between two log entries that update only the progress text of an operator (a scheduled change). */
const TEXT_UPDATE_MS = 5_000;
/** How long the driver keeps notifying a group's leader that an operator (a placement operation, such as a replica move) is cancelled. */
const CANCEL_MS = 20_000;

interface Cancelled {
  readonly operator: PlacedOperator;
  readonly untilMs: number;
}

export class PlacementDriver {
  #live: LiveView | undefined;
  #facts: PlacementFacts | undefined;
  #sinceMs: number | undefined;
  #enough = false;
  readonly #ordered = new Map<
    number,
    { readonly step: number; readonly node: string; readonly confVersion: number; readonly atMs: number }
  >();
  readonly #textUpdatedAtMs = new Map<number, number>();
  readonly #cancelled = new Map<number, Cancelled>();

  constructor(private readonly parts: DriverParts) {}

  /** Discards all state that is not replicated. It is called when this node stops being the leader of group 0. */
  reset(): void {
    this.#live?.end();
    this.#live = undefined;
    this.#facts = undefined;
    this.#sinceMs = undefined;
    this.#enough = false;
    this.#ordered.clear();
    this.#textUpdatedAtMs.clear();
    this.#cancelled.clear();
  }

  /** Whether any operator is running. If none is, `advance` need not be called. */
  get isOperating(): boolean {
    return (this.#facts?.operators.size ?? 0) > 0;
  }

  /**
   * Advances the running operators between two turns, without starting new ones.
   * @param nowMs monotonic time
   */
  advance(nowMs: number, wallMs: number): DriverTurn {
    const { facts, live } = this.#upToDate(nowMs, wallMs);
    const commands: pb.PlacementCommand.$Properties[] = [];
    return { commands, orders: this.#advance(facts, live, nowMs, wallMs, commands) };
  }

  /**
   * Records changes in node health, advances the running operators and starts new ones. Call it a few times a second while this
   * node is the leader of group 0 and has applied the first entry of its term.
   * @param nowMs monotonic time
   */
  turn(nowMs: number, wallMs: number): DriverTurn {
    this.#sinceMs ??= nowMs;
    const { facts, live } = this.#upToDate(nowMs, wallMs);
    const commands: pb.PlacementCommand.$Properties[] = [];
    const times = { nowMs, sinceMs: this.#sinceMs, wallMs };
    const { view, settings } = facts;
    const marks = marksOf(
      view.nodes(),
      this.parts.latestReports,
      settings,
      times,
      lostNodes(view.recoveries),
    );
    if (marks.length > 0) commands.push({ markNodes: { marks } });
    const orders = this.#advance(facts, live, nowMs, wallMs, commands);
    this.#enough ||= this.#readiness(facts, nowMs).enough;
    if (this.#enough && marks.length === 0) {
      const decided = decide(live.cluster, live.workLists, facts.settings, nowMs);
      if (decided.length > 0) commands.push(...startCommands(decided, wallMs));
      for (const { group } of decided) {
        const operator = live.cluster.group(group)?.operator;
        if (operator !== undefined) live.decided(group, operator, nowMs);
      }
    }
    return { commands, orders };
  }

  /** @param answer undefined if it is unknown whether the command was applied */
  answered(command: pb.PlacementCommand.$Properties, answer: PlacementAnswer | undefined): void {
    const plans = command.startOperators?.plans ?? [];
    if (answer === undefined || plans.length === 0) return; // a plan that was not applied expires and is decided again
    for (const [at, plan] of plans.entries()) {
      const result = answer.kind === 'started' ? answer.results[at] : answer;
      if (result?.kind === 'refused') this.#live?.settled(plan.group ?? 0);
    }
  }

  // --- Accessors for status queries ---

  /** Brings the view up to date between two turns, so that a query sees every write that was acknowledged before it. */
  refresh(nowMs: number, wallMs: number): void {
    if (this.#live !== undefined) this.#upToDate(nowMs, wallMs);
  }

  /** The scheduler's view of the cluster, or undefined while this node is not the leader of group 0. */
  get cluster(): SchedulerView | undefined {
    return this.#live?.cluster;
  }

  get workLists(): WorkLists | undefined {
    return this.#live?.workLists;
  }

  get sinceMs(): number | undefined {
    return this.#sinceMs;
  }

  readiness(nowMs: number): Readiness {
    return this.#readiness(this.parts.facts(), nowMs);
  }

  #readiness({ view }: PlacementFacts, nowMs: number): Readiness {
    const groups = view.groups().map(({ group }) => group);
    const ready = readiness(this.parts.latestReports, groups, this.#sinceMs ?? nowMs, nowMs);
    return this.#enough ? { ...ready, enough: true, waitsFor: '' } : ready;
  }

  #upToDate(nowMs: number, wallMs: number): { readonly facts: PlacementFacts; readonly live: LiveView } {
    const facts = this.parts.facts();
    const same = this.#facts?.view === facts.view && this.#facts.operators === facts.operators;
    const live = same ? this.#live : undefined;
    const taken = live ?? this.#rebuild(facts, nowMs, wallMs);
    this.#noteEnds(taken.update(nowMs, wallMs), facts, taken.workLists, nowMs);
    return { facts, live: taken };
  }

  #rebuild(facts: PlacementFacts, nowMs: number, wallMs: number): LiveView {
    this.#live?.end();
    this.#facts = frozen(facts, this.parts.facts);
    this.#live = new LiveView(this.#facts, this.parts.latestReports);
    this.#live.update(nowMs, wallMs);
    return this.#live;
  }

  #noteEnds(
    changed: ReadonlySet<number>,
    { operators }: PlacementFacts,
    workLists: WorkLists,
    nowMs: number,
  ): void {
    for (const id of changed) {
      const operator = operators.get(id);
      if (operator === undefined || operator.result === 'running' || operator.node !== '') continue;
      this.#ordered.delete(id);
      this.#textUpdatedAtMs.delete(id);
      if (operator.result === 'done') {
        workLists.succeeded(operator.group);
        continue;
      }
      this.#cancelled.set(id, { operator, untilMs: nowMs + CANCEL_MS });
      const { kind, result, message } = operator;
      if (kind !== 'admin' && (result === 'failed' || result === 'timed-out'))
        workLists.failed(operator.group, nowMs, kind === 'repair' || kind === 'drain' ? message : '');
    }
    for (const [id, { untilMs }] of this.#cancelled) if (untilMs <= nowMs) this.#cancelled.delete(id);
  }

  #advance(
    facts: PlacementFacts,
    live: LiveView,
    nowMs: number,
    wallMs: number,
    commands: pb.PlacementCommand.$Properties[],
  ): Map<string, pb.StepOrder[]> {
    const ends: pb.OperatorEnd.$Properties[] = [];
    const updates: pb.OperatorUpdate.$Properties[] = [];
    const orders = new Map<string, pb.StepOrder[]>();
    const progressed = (operator: PlacedOperator, progress: Progress): void => {
      if (progress.kind === 'ended') {
        const result = OPERATOR_RESULTS.indexOf(progress.result);
        ends.push({ operatorId: operator.id, result, message: progress.message });
        return;
      }
      if (this.#needsUpdate(operator, progress, nowMs))
        updates.push({
          operatorId: operator.id,
          step: progress.step,
          doing: progress.doing,
          waitsFor: progress.waitsFor,
        });
    };
    for (const operator of facts.operators.running()) {
      if (operator.node !== '') {
        const { view, settings } = facts;
        const placed = view.node(operator.node);
        const { progress, remove } = nodeProgress(operator, live.cluster, live.workLists, () =>
          placed === undefined
            ? ''
            : notEmptyYet(placed, { view, settings, latestReports: this.parts.latestReports, nowMs }),
        );
        progressed(operator, progress);
        if (remove) commands.push({ removeNode: { nodeId: operator.node } });
        continue;
      }
      const group = live.cluster.group(operator.group);
      const step = this.parts.latestReports.group(operator.group)?.figures.step ?? null;
      const progress = progressOf(operator, {
        cluster: live.cluster,
        group,
        groupForKey: (key) => facts.view.groupForKey(key),
        report: step && new pb.StepReport({ ...step, operatorId: step.operatorId - this.#firstOrderId }),
        wallMs,
      });
      progressed(operator, progress);
      if (progress.kind === 'on') this.#order(orders, operator, progress.step, group, nowMs);
    }
    for (const { operator } of this.#cancelled.values()) {
      // A group's leader drops the steps of an old operator when the group gets a new one, so no cancellation is needed then.
      if (facts.operators.ofGroup(operator.group) === undefined)
        this.#order(orders, operator, operator.step, live.cluster.group(operator.group), nowMs, true);
    }
    if (ends.length > 0) commands.push({ endOperators: { ends } });
    if (updates.length > 0) commands.push({ updateOperators: { updates } });
    return orders;
  }

  /** Orders name their operator within the recovery epoch, because leaders remember the ids that a recovered group 0 assigns again. */
  get #firstOrderId(): number {
    return epochStart(recoveryEpochOf(this.#facts?.view.revision ?? 0));
  }

  #needsUpdate(
    operator: PlacedOperator,
    progress: Extract<Progress, { kind: 'on' }>,
    nowMs: number,
  ): boolean {
    if (progress.step === operator.step) {
      if (progress.doing === operator.doing && progress.waitsFor === operator.waitsFor) return false;
      if (nowMs - (this.#textUpdatedAtMs.get(operator.id) ?? Number.NEGATIVE_INFINITY) < TEXT_UPDATE_MS)
        return false;
    }
    this.#textUpdatedAtMs.set(operator.id, nowMs);
    return true;
  }

  #order(
    orders: Map<string, pb.StepOrder[]>,
    operator: PlacedOperator,
    step: number,
    led: ViewGroup | undefined,
    nowMs: number,
    cancelled = false,
  ): void {
    const what = operator.steps[step];
    const last = this.#ordered.get(operator.id);
    const node = led?.leader ?? '';
    // The child of a split is recorded with version 0 until its first report, and a leader does not check version 0.
    const expectedConfVersion = Math.max(FIRST_EPOCH.confVersion, led?.confVersion ?? 0);
    const fresh = last?.step !== step || last.node !== node || last.confVersion !== expectedConfVersion;
    if (node === '' || what === undefined || (!fresh && nowMs - last.atMs < ORDER_AGAIN_MS)) return;
    this.#ordered.set(operator.id, { step, node, confVersion: expectedConfVersion, atMs: nowMs });
    const { group } = operator;
    const isFirstChange = operator.steps.slice(0, step).every(({ kind }) => kind === 'transferLeader');
    const confVersion = isFirstChange
      ? Math.max(FIRST_EPOCH.confVersion, operator.confVersion)
      : expectedConfVersion;
    const requested = operator.kind === 'admin';
    const order = {
      operatorId: this.#firstOrderId + operator.id,
      group,
      confVersion,
      expectedConfVersion,
      step,
      what: stepToWire(what),
      cancelled,
      requested,
    };
    orders.set(node, [...(orders.get(node) ?? []), order]);
  }
}

/** Returns facts that keep the current `view` and `operators` objects, but read the latest settings and defaults on every access. */
const frozen = ({ view, operators }: PlacementFacts, facts: () => PlacementFacts): PlacementFacts => ({
  view,
  operators,
  get settings() {
    return facts().settings;
  },
  get defaultReplicas() {
    return facts().defaultReplicas;
  },
});

/** A superseded operator ends in an entry of its own, because a node of an older version starts no operator beside a running one. */
function startCommands(decided: readonly Proposal[], wallMs: number): pb.PlacementCommand.$Properties[] {
  const result = OPERATOR_RESULTS.indexOf('replaced');
  const ends = decided.flatMap(({ replaces, kind, reason }) =>
    replaces === undefined
      ? []
      : [{ operatorId: replaces, result, message: `superseded by a ${kind}: ${reason}` }],
  );
  const plans = decided.map(({ replaces: _ended, ...proposal }) =>
    planToWire({ ...proposal, deadlineMs: deadlineOf(proposal.steps, Math.floor(wallMs)) }),
  );
  return [...(ends.length > 0 ? [{ endOperators: { ends } }] : []), { startOperators: { plans } }];
}
