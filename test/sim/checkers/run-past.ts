/**
 * The history of each run: free, held and sold seats per class and segment at every log position, and the instants at which too
 * few seats were left for a party. Reads and unrecorded refusals are checked against it.
 */
import type { RunDetail } from '../../../src/client/types/ticket-types.js';
import type { Books } from './books.js';
import type { CanonEntry, CanonListener } from './canon.js';

interface Version {
  readonly index: number;
  readonly summary: string;
}

export class RunPast implements CanonListener {
  readonly #past = new Map<string, Version[]>();
  readonly #watches = new Set<Watch>();

  constructor(private readonly books: Books) {}

  entry({ index }: CanonEntry): void {
    for (const name of this.books.touched) {
      const past = this.#past.get(name) ?? [];
      past.push({ index, summary: this.#summary(name) });
      this.#past.set(name, past);
    }
    for (const watch of this.#watches) if (this.books.touched.has(watch.run)) watch.look(this.books);
  }

  /** Returns the run's inventory at a log index as a string, or '' if the run was not published yet. */
  at(name: string, index: number): string {
    let summary = '';
    for (const version of this.#past.get(name) ?? []) {
      if (version.index > index) break;
      summary = version.summary;
    }
    return summary;
  }

  /** Starts to track whether a party of this size would find the journey sold out, in every state until the watch is closed. */
  watch(run: string, className: string, from: number, to: number, party: number): Watch {
    const watch = new Watch(run, className, from, to, party, () => this.#watches.delete(watch));
    watch.look(this.books);
    this.#watches.add(watch);
    return watch;
  }

  #summary(name: string): string {
    const run = this.books.runs.get(name);
    if (run === undefined) return '';
    const classes: Record<string, unknown> = {};
    for (const [className, { published }] of run.classes) {
      const per = (count: (segment: number) => number): number[] =>
        Array.from({ length: run.segments }, (_, segment) => count(segment));
      classes[className] = [
        published,
        per((segment) => run.free(className, segment, segment + 1)),
        per((segment) => run.count(className, segment, 'held')),
        per((segment) => run.count(className, segment, 'sold')),
      ];
    }
    return JSON.stringify([run.open, classes]);
  }
}

/** Formats the result of a read in the same way as `RunPast.at`, so that the two can be compared. */
export function summaryOf({ open, inventory }: RunDetail): string {
  const classes: Record<string, unknown> = {};
  for (const { class: name, published, free, held, sold } of inventory)
    classes[name] = [published, free, held, sold];
  return JSON.stringify([open, classes]);
}

/** Tracks whether a party would have been rejected as sold out at any instant since the watch began. */
export class Watch {
  wasSoldOut = false;

  constructor(
    readonly run: string,
    private readonly className: string,
    private readonly from: number,
    private readonly to: number,
    private readonly party: number,
    readonly close: () => void,
  ) {}

  look(books: Books): void {
    const run = books.runs.get(this.run);
    if (run !== undefined && run.free(this.className, this.from, this.to) < this.party)
      this.wasSoldOut = true;
  }
}
