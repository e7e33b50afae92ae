/** Lists the runs of the view whose state or fares have changed recently, so that a reader need not compare all runs. */
import type { RunKey } from '../../../client/index.js';

/** About as many as a national timetable has on two dates. Reading all runs of a date is then no dearer than reading the list. */
const CHANGES_KEPT_MAX = 8_192;

export class RunChanges {
  #runs: RunKey[] = [];
  /** The position of the first listed run. */
  #first = 0;

  /** Pass this to `since` later. */
  get position(): number {
    return this.#first + this.#runs.length;
  }

  add(run: RunKey): void {
    if (this.#runs.length < CHANGES_KEPT_MAX) this.#runs.push(run);
    else this.addAll();
  }

  /** Records that any run may have changed. */
  addAll(): void {
    this.#first = this.position + 1;
    this.#runs = [];
  }

  /** Returns undefined if any run may have changed. */
  since(position: number): readonly RunKey[] | undefined {
    return position < this.#first ? undefined : this.#runs.slice(position - this.#first);
  }
}
