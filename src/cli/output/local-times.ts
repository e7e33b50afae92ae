/** Shows the times in a refusal in the user's time zone. Nodes and services write them in UTC, because they do not know that zone. */
import { RailkvError } from '../../proto/errors.js';
import { isoIn } from '../../text/time-zones.js';

const UTC_TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z/g;

/** Returns the error with local times in its message. Seconds are shown unless they are 0, because a limit may lie within a minute. */
export function withLocalTimes(error: unknown, timezone: string): unknown {
  if (!(error instanceof RailkvError)) return error;
  const message = error.message.replace(UTC_TIME, (time) => {
    const local = isoIn(timezone, Date.parse(time)).slice(0, -6);
    return `${local.replace('T', ' ').replace(/:00$/, '')} (${timezone})`;
  });
  if (message === error.message) return error;
  const { reason, metadata, retryAfterMs } = error;
  return new RailkvError(reason, message, { metadata, retryAfterMs, cause: error });
}
