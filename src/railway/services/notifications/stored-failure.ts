/**
 * The text that an order stores for a message that was given up, such as `webhook: it answered 500; e-mail: ...`. It is the only
 * record of which channels failed.
 */
import type { Channel } from './channel.js';

/** The store truncates a longer text. */
const LENGTH_MAX = 200;
const SEPARATOR = '; ';
const FAILED_CHANNEL = /(?<=^|; )(webhook|e-mail|console)(?=: )/g;

export interface ChannelFailure {
  readonly channel: Channel['name'];
  readonly why: string;
}

/** Joins the failures. Each is shortened to its share of the limit, so that a long reason cannot push out another channel's name. */
export function storedFailure(failures: readonly ChannelFailure[]): string {
  const share = Math.floor((LENGTH_MAX + SEPARATOR.length) / failures.length) - SEPARATOR.length;
  return failures
    .map(({ channel, why }) => [...`${channel}: ${why.replaceAll(SEPARATOR, ', ')}`].slice(0, share).join(''))
    .join(SEPARATOR);
}

/**
 * Returns true if the stored text marks this channel as failed. If the text names no channel, all failed, because nothing was
 * sent.
 */
export function hasFailed(stored: string, channel: Channel['name']): boolean {
  const failed: readonly string[] | null = stored.match(FAILED_CHANNEL);
  return failed === null || failed.includes(channel);
}
