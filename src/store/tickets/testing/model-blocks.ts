/**
 * The reference model of a run's blocks, which are sets of seats withheld from general sale. The model records a block as the
 * owner of its seats' segments. It supports only blocks that list their seats explicitly.
 */
import type { pb } from '../../../proto/index.js';
import type { ModelOrder } from './model-order.js';
import type { ModelPlan } from './model-plan.js';

type Journey = Pick<ModelOrder, 'class' | 'from' | 'to'>;

interface ModelBlock extends Journey {
  readonly quota: boolean;
  readonly until: number;
  /** Maps each seat of the block to whether it is sold. */
  readonly seats: Map<string, boolean>;
}

const BLOCKED = 'a block';

export class ModelBlocks {
  readonly #blocks = new Map<string, ModelBlock>();

  /** @param owners For each class and seat, the owner of each segment, or '' if the segment is free. */
  constructor(
    private readonly owners: ReadonlyMap<string, ReadonlyMap<string, string[]>>,
    private readonly plan: () => ModelPlan,
  ) {}

  /** Predicts the refusal of a command, or that it succeeds. */
  predict({ block, release }: pb.SetBlock.$Properties, now: number, isAdjusting: boolean): string {
    const plan = this.plan();
    const isKnown = this.#blocks.has(block?.name ?? '');
    if (release) return isKnown ? 'done' : 'BLOCK_NOT_FOUND';
    if (isKnown) return 'BLOCK_EXISTS';
    if (plan.cancelled) return 'RUN_CANCELLED';
    if (isAdjusting) return 'RUN_CHANGING';
    const journey = journeyOf(block);
    if (!plan.classes.includes(journey.class)) return 'CLASS_NOT_FOUND';
    const mayBoard = plan.times(journey.from, journey.from) !== undefined;
    if ((block?.quota && !mayBoard) || (block?.untilMs && block.untilMs <= now)) return 'INVALID_REQUEST';
    return this.predictSeats(journey.class, block?.seats ?? [], (seat) => this.#isFree(journey, seat));
  }

  predictSeats(className: string, seats: readonly string[], isFree: (seat: string) => boolean): string {
    const present = this.plan().seats(className);
    const first = seats.find((seat) => !present.includes(seat) || !isFree(seat));
    if (first === undefined) return 'done';
    return present.includes(first) ? 'SEAT_TAKEN' : 'SEAT_NOT_FOUND';
  }

  apply({ block, release }: pb.SetBlock.$Properties): void {
    const name = block?.name ?? '';
    if (release) {
      this.#drop((_, each) => each === name);
      return;
    }
    const seats = new Map((block?.seats ?? []).map((seat) => [seat, false]));
    const added = { ...journeyOf(block), quota: block?.quota ?? false, until: block?.untilMs ?? 0, seats };
    this.#blocks.set(name, added);
    for (const seat of seats.keys()) this.#fill(added, seat, BLOCKED);
  }

  expire(now: number): void {
    this.#drop(({ until }) => until > 0 && until <= now);
  }

  amended(): void {
    const plan = this.plan();
    for (const block of this.#blocks.values())
      for (const [seat, isSold] of block.seats) {
        if (plan.seats(block.class).includes(seat)) continue;
        if (!isSold) this.#fill(block, seat, '');
        block.seats.delete(seat);
      }
    this.#drop(
      ({ seats, quota, from }) =>
        plan.cancelled || seats.size === 0 || (quota && plan.times(from, from) === undefined),
    );
  }

  quotaSeats(journey: Journey): string[] {
    return this.#quotas(journey).flatMap((block) =>
      [...block.seats]
        .filter(([seat, isSold]) => !isSold && this.#isFree({ ...journey, from: block.to }, seat))
        .map(([seat]) => seat),
    );
  }

  sell(journey: Journey, seat: string): void {
    for (const block of this.#quotas(journey)) {
      if (block.seats.get(seat) !== false) continue;
      block.seats.set(seat, true);
      this.#fill(block, seat, '');
    }
  }

  ticketEnded(journey: Journey, seat: string, isAdjusting: boolean): void {
    for (const block of this.#quotas(journey)) {
      if (block.seats.get(seat) !== true) continue;
      block.seats.delete(seat);
      if (isAdjusting || !this.#isFree(block, seat)) continue;
      block.seats.set(seat, false);
      this.#fill(block, seat, BLOCKED);
    }
  }

  #quotas({ class: className, from }: Journey): ModelBlock[] {
    return [...this.#blocks.values()].filter(
      (block) => block.quota && block.class === className && block.from === from,
    );
  }

  #drop(isOver: (block: ModelBlock, name: string) => boolean): void {
    for (const [name, block] of this.#blocks) {
      if (!isOver(block, name)) continue;
      for (const [seat, isSold] of block.seats) if (!isSold) this.#fill(block, seat, '');
      this.#blocks.delete(name);
    }
  }

  #isFree({ class: className, from, to }: Journey, seat: string): boolean {
    return (this.owners.get(className)?.get(seat) ?? []).slice(from, to).every((owner) => owner === '');
  }

  #fill({ class: className, from, to }: Journey, seat: string, owner: string): void {
    this.owners.get(className)?.get(seat)?.fill(owner, from, to);
  }
}

const journeyOf = (block: pb.SetBlock.$Properties['block']): Journey => ({
  class: block?.class ?? '',
  from: block?.fromStop ?? 0,
  to: block?.toStop ?? 0,
});
