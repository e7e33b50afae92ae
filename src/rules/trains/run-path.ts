/** The text that names a run in messages, logs and in-memory keys. It is not escaped, so it is not meant to be parsed. */
export const runPath = (run: {
  readonly line: string;
  readonly train: string;
  readonly date: string;
}): string => `${run.line}/${run.train}/${run.date}`;
