/** Runs a check that can only give a note, so that its failure neither raises an alarm nor hides the findings of other checks. */
import { RailkvError } from '../client/index.js';

/** @returns undefined if a read of the check has failed */
export async function unlessFailed<Result>(check: () => Promise<Result>): Promise<Result | undefined> {
  try {
    return await check();
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
    return undefined;
  }
}
