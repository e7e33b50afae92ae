/** Separates the errors that end an operation from those after which its outcome is still open. */
import { RailkvError } from '../../../proto/errors.js';

/** Whether the error is a final refusal, after which a retry would fail too. */
export const isRefusal = (error: unknown): error is RailkvError =>
  error instanceof RailkvError && error.retry === 'never' && error.reason !== 'DEADLINE_EXCEEDED';
