/** The revisions of a line's runs. They form a list in the order of their changes, so that a poll visits only the runs that changed. */
import { pb } from '../../../proto/index.js';
import type { PutRow } from '../../state/bucket.js';
import { runRevisionRow } from '../buckets.js';
import { FIRST_REVISION } from '../revisions.js';

export interface Revised {
  readonly train: string;
  readonly date: string;
  readonly revision: number;
}

interface Link extends Revised {
  revision: number;
  /** An upper bound of this and all earlier links. It can exceed `revision`, because sales report their revisions late and out of order. */
  highest: number;
  earlier: Link | undefined;
  later: Link | undefined;
}

export class RunRevisions {
  /** By train, and then by date. */
  readonly #links = new Map<string, Map<string, Link>>();
  readonly #dirty = new Set<Link>();
  #latest: Link | undefined;

  /** Takes the stored rows. */
  adopt(rows: Revised[]): void {
    for (const { train, date, revision } of rows.sort((a, b) => a.revision - b.revision))
      this.#append(this.#linkOf(train, date), revision);
  }

  of(train: string, date: string): number {
    return this.#links.get(train)?.get(date)?.revision ?? FIRST_REVISION;
  }

  /** @returns whether the revision is new */
  set(train: string, date: string, revision: number): boolean {
    const link = this.#linkOf(train, date);
    if (link.revision === revision) return false;
    this.#unlink(link);
    this.#append(link, revision);
    this.#dirty.add(link);
    return true;
  }

  /** Removes the revision of a retired run. @returns that revision, or 0 if the run had none */
  take(train: string, date: string): number {
    const dates = this.#links.get(train);
    const link = dates?.get(date);
    if (dates === undefined || link === undefined) return 0;
    dates.delete(date);
    if (dates.size === 0) this.#links.delete(train);
    this.#unlink(link);
    this.#dirty.add(link);
    return link.revision;
  }

  /**
   * Returns the runs with a higher revision, in no particular order.
   * @returns undefined if there are more than `max`, or if they include the runs that store no revision
   */
  after(revision: number, max: number): Revised[] | undefined {
    if (revision < FIRST_REVISION) return undefined;
    const found: Revised[] = [];
    for (let link = this.#latest; link !== undefined && link.highest > revision; link = link.earlier)
      if (link.revision > revision && found.push(link) > max) return undefined;
    return found;
  }

  flush(put: PutRow): void {
    for (const { train, date } of this.#dirty) {
      const link = this.#links.get(train)?.get(date);
      put(runRevisionRow(train, date), link && pb.RunRevisionRow.encode(link).finish());
    }
    this.#dirty.clear();
  }

  #linkOf(train: string, date: string): Link {
    const dates = this.#links.get(train) ?? new Map<string, Link>();
    let link = dates.get(date);
    if (link !== undefined) return link;
    link = { train, date, revision: 0, highest: 0, earlier: undefined, later: undefined };
    this.#links.set(train, dates.set(date, link));
    return link;
  }

  #append(link: Link, revision: number): void {
    link.revision = revision;
    link.highest = Math.max(revision, this.#latest?.highest ?? 0);
    link.earlier = this.#latest;
    link.later = undefined;
    if (this.#latest !== undefined) this.#latest.later = link;
    this.#latest = link;
  }

  #unlink(link: Link): void {
    if (link.earlier !== undefined) link.earlier.later = link.later;
    if (link.later !== undefined) link.later.earlier = link.earlier;
    if (link === this.#latest) this.#latest = link.earlier;
  }
}
