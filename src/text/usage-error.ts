/** The command line, an input file or the configuration is invalid. It is thrown before any request is sent to the cluster. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  constructor(
    message: string,
    /** What to do instead, as a clause without a full stop. */
    readonly next: string,
  ) {
    super(message);
  }
}
