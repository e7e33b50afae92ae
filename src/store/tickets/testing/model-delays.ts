/** The messages about delays in the reference model. */
import { isSold, type ModelOrder } from './model-order.js';
import type { ModelPlan } from './model-plan.js';

const QUARTER_HOUR = 15 * 60_000;

const hasFewMessages = ({ news }: ModelOrder): boolean =>
  news.filter((kind) => kind.startsWith('delay')).length < 8;

const isLate = (plan: ModelPlan, order: ModelOrder): boolean =>
  1000 * Math.max(...plan.delay(order, isSold(order))) >= QUARTER_HOUR;

export function announceDelay(plan: ModelPlan, order: ModelOrder, now: number): void {
  const expected = plan.expected(order, isSold(order));
  const step = plan.delayStep(order, isSold(order));
  const isLonger = step > order.delayStep && !plan.isOver(order, isSold(order), now);
  const isShorter =
    order.announced.some((time, end) => time >= expected[end]! + QUARTER_HOUR) &&
    order.announced.some((time) => time > now) &&
    (hasFewMessages(order) || !isLate(plan, order));
  if (!(isLonger || isShorter)) return;
  if (isLonger || hasFewMessages(order)) order.delayStep = step;
  order.announced = expected;
  order.news.push(isLonger ? 'delayed' : 'delay reduced');
}

/** A delivered message has stated the present delay. */
export function noteDelivery(plan: ModelPlan, order: ModelOrder): void {
  if (plan.wasLate && isLate(plan, order) && hasFewMessages(order))
    order.announced = plan
      .expected(order, isSold(order))
      .map((time, end) => Math.max(time, order.announced[end] ?? 0));
}
