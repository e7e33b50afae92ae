/** Reads the bytes of a GTFS-Realtime feed from a URL or a file, with limits on size and time. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { describe } from '../../../env/describe.js';
import { FILE_LIMITS } from '../../../text/file-limits.js';
import { formatDuration, formatSize } from '../../../text/quantities.js';
import { TimetableError } from '../finding.js';

export interface FeedLimits {
  /** The maximum size of the feed, measured after decompression. */
  readonly bytesMax: number;
  readonly timeoutMs: number;
}

const LIMITS: FeedLimits = { bytesMax: FILE_LIMITS.realtimeBytes.max, timeoutMs: 20_000 };
const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const REDIRECTS_MAX = 20;

/** HTTP headers by their lower-case names. */
export type FeedHeaders = Readonly<Record<string, string>>;

export const isFeedUrl = (location: string): boolean => /^https?:\/\//i.test(location);

/**
 * @param location An http or https URL, or the path of a file.
 * @param headers They are sent only to the origin of `location`.
 * @throws TimetableError with a message that omits the URL, because a URL often contains an API key
 */
export async function readFeedBytes(
  location: string,
  headers: FeedHeaders = {},
  limits = LIMITS,
): Promise<Uint8Array> {
  const signal = AbortSignal.timeout(limits.timeoutMs);
  try {
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    const stream = isFeedUrl(location) ? download(location, headers, signal) : open(location, signal);
    for await (const chunk of await stream) {
      bytes += chunk.length;
      if (bytes > limits.bytesMax) throw new Error(`it is larger than ${formatSize(limits.bytesMax)}`);
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    const why = signal.aborted
      ? `it took longer than ${formatDuration(limits.timeoutMs)}`
      : describe((error as Error).cause ?? error);
    throw new TimetableError(`the realtime feed cannot be read: ${why}`);
  }
}

/** Follows redirects itself, because fetch would send a custom header with an API key on to another origin. */
async function download(
  location: string,
  given: FeedHeaders,
  signal: AbortSignal,
): Promise<AsyncIterable<Uint8Array>> {
  if (!URL.canParse(location)) throw new Error('its URL is invalid');
  let url = new URL(location);
  const credentials = Buffer.from(decodeURIComponent(`${url.username}:${url.password}`)).toString('base64');
  const secrets = {
    ...(url.username || url.password ? { authorization: `Basic ${credentials}` } : {}),
    ...given,
  };
  let hasLeftOrigin = false;
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects += 1) {
    // fetch rejects a URL with credentials, and its error message reveals them.
    url.username = '';
    url.password = '';
    const response = await fetch(url, { signal, headers: hasLeftOrigin ? {} : secrets, redirect: 'manual' });
    if (response.ok && response.body !== null) return response.body;
    await response.body?.cancel();
    const target = REDIRECT_STATUSES.includes(response.status) ? response.headers.get('location') : null;
    if (target === null) {
      const isWithheld = hasLeftOrigin && Object.keys(secrets).length > 0;
      throw new Error(
        `the server responded with HTTP status ${response.status}${isWithheld ? WITHHELD : ''}`,
      );
    }
    const next = URL.canParse(target, url.href) ? new URL(target, url) : undefined;
    if (next === undefined || !isFeedUrl(next.href))
      throw new Error('the server redirected to an invalid URL');
    hasLeftOrigin ||= next.origin !== url.origin;
    url = next;
  }
  throw new Error(`the server redirected more than ${REDIRECTS_MAX} times`);
}

const WITHHELD =
  ' after a redirect to another origin, which does not get the credentials: give the final URL';

/** Only a regular file is opened, because opening a pipe can block beyond the time limit. */
async function open(path: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
  if (!(await stat(path)).isFile()) throw new Error(`${path} is not a file`);
  return createReadStream(path, { signal });
}
