/** A parser under test, with the valid inputs from which the fuzzer derives its own. */

export interface Sample {
  readonly name: string;
  readonly bytes: Buffer;
  /** Gives the parser an input in place of `bytes`. */
  parse(input: Buffer): unknown;
}

export interface Target {
  readonly samples: readonly Sample[];
  /** Whether the parser refused its input as it promises to. Any other error is a finding. */
  isRefusal(error: unknown): boolean;
}

/** @param folder An empty folder for the target's files. */
export type TargetFactory = (folder: string) => Target | Promise<Target>;

export const sample = (name: string, content: string | Uint8Array, parse: Sample['parse']): Sample => ({
  name,
  bytes: Buffer.from(content),
  parse,
});
