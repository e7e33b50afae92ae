/** Reads the HTTP headers of `timetable follow --realtime-header`. Their values are secrets, so no message contains one. */

import { readSecret, type SecretSources } from '../../../ops/launch/secret-source.js';
import { type FeedHeaders, isFeedUrl } from '../../../railway/timetable/realtime/feed-bytes.js';
import { UsageError } from '../../../text/usage-error.js';

const OPTION = '--realtime-header';
/** The name is a token as in RFC 9110, section 5.6.2. */
const NAME_AND_SOURCE = /^([\w!#$%&'*+.^`|~-]+)=(.+)$/;
const VALUE = /^[\t\x20-\x7e]+$/;

/**
 * @param given The values of the option, each in the form NAME=SOURCE.
 * @param location The value of --realtime.
 * @throws UsageError if a header is invalid, or its value cannot be read
 */
export function realtimeHeaders(
  given: readonly string[],
  location: string | undefined,
  sources: SecretSources,
): FeedHeaders {
  if (given.length > 0 && !isFeedUrl(location ?? ''))
    throw new UsageError(`${OPTION} applies only to a realtime feed at a URL`, 'add --realtime URL');
  const headers = new Map<string, string>();
  for (const text of given) {
    const [, name, source] = NAME_AND_SOURCE.exec(text) ?? [];
    if (name === undefined || source === undefined)
      throw new UsageError(
        `${OPTION} is not in the form NAME=SOURCE`,
        'write x-api-key=FILE or x-api-key=env:VARIABLE, where the file or the variable holds the value',
      );
    if (headers.has(name.toLowerCase()))
      throw new UsageError(`${OPTION} names the same header twice`, 'remove one of the two');
    const value = readSecret(source, OPTION, sources);
    if (!VALUE.test(value))
      throw new UsageError(
        `the value of ${OPTION} ${name} has several lines, or a character that is not ASCII`,
        'store only the value of the header, on one line',
      );
    headers.set(name.toLowerCase(), value);
  }
  return Object.fromEntries(headers);
}
