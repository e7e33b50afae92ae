/**
 * Divides a fixed number of requests in progress among classes of work. As the total rises, the lowest class is refused first. Every
 * class keeps a reserve that the others cannot use, so that none starves.
 */

/** The share of the maximum that is reserved for each class. */
const RESERVE_PERCENT = 2.5;
/** Each class is refused this share of the maximum earlier than the class above it. */
const STEP_PERCENT = 5;

export class ClassShares<Class> {
  readonly #running = new Map<Class, number>();
  #total = 0;

  /** @param classes Highest first. */
  constructor(
    private readonly classes: readonly Class[],
    private readonly max: number,
  ) {}

  get total(): number {
    return this.#total;
  }

  /** Returns whether a request may begin. If so, it counts until `end` is called. */
  tryBegin(name: Class): boolean {
    const own = this.#running.get(name) ?? 0;
    const reserve = Math.floor((this.max * RESERVE_PERCENT) / 100);
    const percent = 100 - this.classes.length * RESERVE_PERCENT - this.classes.indexOf(name) * STEP_PERCENT;
    if (this.#total >= (own < reserve ? this.max : (this.max * percent) / 100)) return false;
    this.#running.set(name, own + 1);
    this.#total += 1;
    return true;
  }

  end(name: Class): void {
    this.#running.set(name, (this.#running.get(name) ?? 0) - 1);
    this.#total -= 1;
  }
}
