/** The mark of a repeated write, which the results of keys, runs and orders share. */

/** The part of a write's result that says whether the call was a repetition. */
export interface Replayable {
  /**
   * Present if an earlier call with the same `requestId` ran the command, so that this call changed nothing. An order is then returned as
   * it is now, and any other result as it was. The SDK's own retries within one call do not count. A repeated rejection has
   * `metadata.replayed`.
   */
  readonly replayed?: true;
}
