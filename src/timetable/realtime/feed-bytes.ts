/** Reads the bytes of a GTFS-Realtime feed from a URL or a file, with limits on size and time. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { describe } from '../../env/describe.js';
import { formatDuration, formatSize } from '../../text/quantities.js';
import { TimetableError } from '../finding.js';

export interface FeedLimits {
  /** The maximum size of the feed, measured after decompression. */
  readonly bytesMax: number;
  readonly timeoutMs: number;
}

const LIMITS: FeedLimits = { bytesMax: 32 * 1024 * 1024, timeoutMs: 20_000 };

/**
 * @param location An http or https URL, or the path of a file.
 * @throws TimetableError with a message that omits the URL, because a URL often contains an API key
 */
export async function readFeedBytes(location: string, limits = LIMITS): Promise<Uint8Array> {
  const signal = AbortSignal.timeout(limits.timeoutMs);
  try {
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    const isUrl = /^https?:\/\//i.test(location);
    for await (const chunk of await (isUrl ? download(location, signal) : open(location, signal))) {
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

async function download(location: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
  if (!URL.canParse(location)) throw new Error('its URL is invalid');
  const url = new URL(location);
  // Move the URL's credentials into a header, because fetch rejects such a URL with an error message that reveals them.
  const credentials = Buffer.from(decodeURIComponent(`${url.username}:${url.password}`)).toString('base64');
  const headers = url.username || url.password ? { authorization: `Basic ${credentials}` } : {};
  url.username = '';
  url.password = '';
  const response = await fetch(url, { signal, headers });
  if (response.ok && response.body !== null) return response.body;
  await response.body?.cancel();
  throw new Error(`the server responded with HTTP status ${response.status}`);
}

/** Only a regular file is opened, because opening a pipe can block beyond the time limit. */
async function open(path: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
  if (!(await stat(path)).isFile()) throw new Error(`${path} is not a file`);
  return createReadStream(path, { signal });
}
