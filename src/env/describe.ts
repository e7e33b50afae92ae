/** Returns the message of a thrown value, for use at the end of a log message or of another error's message. */
export function describe(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
