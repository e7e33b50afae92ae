/** The reference model of the Seal and Retire commands, which freeze a finished run and then delete it. */
import type { pb } from '../../../proto/index.js';
import { agree } from './model-answers.js';
import { type ModelOrder, owedBack } from './model-order.js';
import type { ModelPlan } from './model-plan.js';

const SEAL_AFTER = 2 * 24 * 3_600_000;

interface ModelRun {
  readonly now: number;
  readonly published: boolean;
  readonly plan: ModelPlan;
  readonly orders: readonly ModelOrder[];
  readonly isAdjusting: boolean;
  readonly isNotifyingDelay: boolean;
  /** Whether notifications have been enabled at any time. */
  readonly hadNotes: boolean;
}

export class ModelRetirement {
  state: 'in use' | 'sealed' | 'retired' = 'in use';
  #hadRefundResult = false;

  constructor(private readonly run: ModelRun) {}

  /** Checks the answer to Seal, to Retire, and to any command on a sealed or retired run. @returns false for other commands */
  follow(
    { seal, retire, moneyBack }: pb.Command.$Properties,
    answer: pb.Answer.$Properties,
    expectOnly: (reason: string) => void,
  ): boolean {
    if (this.state !== 'in use') {
      expectOnly(retire || (seal && this.state === 'sealed') ? 'done' : 'RUN_RETIRED');
      if (retire) this.state = 'retired';
      return true;
    }
    this.#hadRefundResult ||= !!moneyBack;
    if (!seal && !retire) return false;
    if (!this.run.published) {
      expectOnly('RUN_NOT_FOUND');
      return true;
    }
    const cause = answer.refusal?.metadata?.['cause'] ?? 'none';
    const allowed = retire ? ['unsealed'] : this.#sealBlockers();
    agree(allowed.includes(cause), `expected the run to be kept for ${allowed.join(' or ')}, got ${cause}`);
    expectOnly(cause === 'none' ? 'done' : 'RUN_IN_USE');
    if (cause === 'none') this.state = 'sealed';
    return true;
  }

  /**
   * Returns the causes that the machine may give for refusing Seal, with 'none' for success. Several are possible if the result
   * depends on refund or revision numbers, which the model does not track.
   */
  #sealBlockers(): string[] {
    const { now, plan, orders, isAdjusting, isNotifyingDelay, hadNotes } = this.run;
    if (now < plan.endMs + SEAL_AFTER) return ['recent'];
    if (isAdjusting || isNotifyingDelay) return ['adjusting'];
    if (plan.suspendedSince !== undefined) return ['suspended'];
    if (orders.some(({ tickets }) => tickets[0]?.state === 'held')) return ['holds'];
    const refunds = this.#hadRefundResult ? ['failedMoney', 'money'] : [];
    const owesMoney = (order: ModelOrder): boolean =>
      order.money.state === 'open' || (owedBack(order) > 0 && !order.money.hasRefundResult);
    if (orders.some(owesMoney)) return ['money', ...refunds];
    return [
      'none',
      ...refunds,
      ...(this.#hadRefundResult ? ['refund'] : []),
      ...(hadNotes || orders.some(({ money }) => money.fares.length > 0) ? ['messages'] : []),
    ];
  }
}
