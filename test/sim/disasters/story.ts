/** The part of the scene through which its actors report. */
import { RailkvError } from '../../../src/proto/errors.js';

export interface Story {
  /** Adds a line to the account that a failure prints. */
  tell(line: string): void;
  /** Counts an event for the final report. */
  count(event: string): void;
  /** Ends the simulation. The violation is recorded too, so a task in the background need not pass the exception on. */
  fail(property: string, message: string): never;
  /** Runs a task in the background. If it throws, the simulation ends at the script's next wait. */
  spawn(task: Promise<unknown>): void;
}

/** Returns the result of a call, or its RailkvError. */
export function attempt<Value>(call: Promise<Value>): Promise<Value | RailkvError> {
  return call.catch((error: unknown) => {
    if (error instanceof RailkvError) return error;
    throw error;
  });
}
