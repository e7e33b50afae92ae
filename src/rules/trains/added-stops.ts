/** Follows the index of a stop through the amendments that insert stops into a run. */

export interface AddsStops {
  /** The indexes that the inserted stops have after the amendment, in ascending order. */
  readonly addedStops?: readonly number[] | null | undefined;
}

/** Returns the index of a stop after the amendments, given its index before them. */
export function stopAfter(amendments: readonly AddsStops[], stop: number): number {
  let index = stop;
  for (const { addedStops } of amendments)
    for (const added of addedStops ?? []) if (added <= index) index += 1;
  return index;
}

interface Call {
  readonly stop: number;
  /** Empty matches any station. */
  readonly station: string;
}

/**
 * Returns the present indexes of a journey that was offered under any version of a run's plan. The stations show which version that was.
 * If no version has them, the indexes are returned as they are.
 */
export function presentStops(
  run: {
    readonly stops: readonly { readonly station: string }[];
    readonly amendments?: readonly AddsStops[] | undefined;
  },
  from: Call,
  to: Call,
): readonly [from: number, to: number] {
  const { stops, amendments = [] } = run;
  for (let known = amendments.length; known >= 0; known -= 1) {
    const later = amendments.slice(known);
    if (
      [from, to].every(
        ({ stop, station }) => station === '' || stops[stopAfter(later, stop)]?.station === station,
      )
    )
      return [stopAfter(later, from.stop), stopAfter(later, to.stop)];
  }
  return [from.stop, to.stop];
}
