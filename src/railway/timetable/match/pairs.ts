/** Builds a one-to-one assignment between the items of a feed and those of the cluster, without ever choosing between equals. */

export interface Candidate<Feed, Published> {
  readonly feed: Feed;
  readonly published: Published;
}

export class Pairs<Feed, Published> {
  readonly ofFeed = new Map<Feed, Published>();
  readonly ofPublished = new Map<Published, Feed>();

  add({ feed, published }: Candidate<Feed, Published>): void {
    this.ofFeed.set(feed, published);
    this.ofPublished.set(published, feed);
  }

  /** Returns the candidates of which neither item has a partner yet. */
  open<C extends Candidate<Feed, Published>>(candidates: readonly C[]): C[] {
    return candidates.filter(
      ({ feed, published }) => !this.ofFeed.has(feed) && !this.ofPublished.has(published),
    );
  }

  /**
   * Adds each open candidate that has no rival for either of its items, or whose rivals all cost more than twice as much.
   * @returns the candidates that are still open, because they have an equally good rival
   */
  settle<C extends Candidate<Feed, Published>>(
    candidates: readonly C[],
    costOf: (candidate: C) => number = () => 0,
  ): C[] {
    for (let open = this.open(candidates); ; open = this.open(open)) {
      const byFeed = Map.groupBy(open, ({ feed }) => feed);
      const byPublished = Map.groupBy(open, ({ published }) => published);
      const beats = (one: C, rivals: readonly C[] = []): boolean =>
        rivals.every((rival) => rival === one || costOf(rival) > 2 * costOf(one));
      const clear = open.filter(
        (each) => beats(each, byFeed.get(each.feed)) && beats(each, byPublished.get(each.published)),
      );
      if (clear.length === 0) return open;
      for (const candidate of clear) this.add(candidate);
    }
  }
}

/** Returns `wanted`, or the first of `wanted~2`, `wanted~3` and so on that is not taken. It is at most 64 characters long. */
export async function freeId(
  wanted: string,
  isTaken: (id: string) => boolean | Promise<boolean>,
): Promise<string> {
  let id = wanted;
  for (let count = 2; await isTaken(id); count += 1) id = `${[...wanted].slice(0, 58).join('')}~${count}`;
  return id;
}
