/**
 * The error with which a service process refuses a call that it cannot serve, because it reaches no node or no payment provider.
 * The reason is SERVER_BUSY, which every released SDK retries. The metadata lets a newer SDK go to another process immediately.
 */
import { RailkvError } from './errors.js';

const NOT_READY = 'not_ready';

/** @param lacking The dependency that the process cannot reach. */
export const notReadyError = (lacking: 'nodes' | 'provider', why: string): RailkvError =>
  new RailkvError('SERVER_BUSY', `this service process is not ready, so nothing was done: ${why}`, {
    metadata: { [NOT_READY]: lacking },
    retryAfterMs: 250,
  });

export const reachesNoNode = ({ metadata }: RailkvError): boolean => metadata[NOT_READY] === 'nodes';

export const isNotReady = ({ metadata }: RailkvError): boolean => metadata[NOT_READY] !== undefined;
