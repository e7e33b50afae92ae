/** `railkv timetable follow --realtime`: polls a GTFS-Realtime feed, and prints what each snapshot changed. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { RunKey } from '../../../client/index.js';
import { CANCELLED_SHARE_MAX } from '../../../railway/timetable/amend/cancellation-limit.js';
import { TimetableError } from '../../../railway/timetable/finding.js';
import { RELEASE_ADVICE } from '../../../railway/timetable/follow/restore-hold.js';
import { type FeedHeaders, readFeedBytes } from '../../../railway/timetable/realtime/feed-bytes.js';
import type { RealtimeRound } from '../../../railway/timetable/realtime/realtime-follower.js';
import { type PollerOptions, RealtimePoller } from '../../../railway/timetable/realtime/realtime-poller.js';
import { decodeFeed, type FeedSnapshot } from '../../../railway/timetable/realtime/trip-updates.js';
import { runPath } from '../../../rules/trains/run-path.js';
import { plural } from '../../../text/format.js';
import type { Invocation } from '../../invocation.js';
import { errorReportOf } from '../../output/errors.js';

const POLL_MS = 30_000;
const NAMED_MAX = 20;

export interface RealtimeOptions extends PollerOptions {
  /** The URL or path of the realtime feed. */
  readonly location: string;
  /** It is called for each poll, so that a key can be replaced without a restart. */
  readonly headers?: () => FeedHeaders;
  /** How often the realtime feed is read. */
  readonly pollMs?: number;
  readonly signal: AbortSignal;
}

/** Polls until the signal is aborted. No failure ends it. */
export async function followRealtime(options: RealtimeOptions, invocation: Invocation): Promise<void> {
  const { location, signal, amends = false, pollMs = POLL_MS } = options;
  const clock = { wallMs: () => invocation.terminal.now(), monotonicMs: () => performance.now() };
  const poller = new RealtimePoller(options, clock, () => invocation.client());
  const print = printer(invocation);
  const snapshot = async (): Promise<FeedSnapshot> =>
    decodeFeed(await readFeedBytes(location, options.headers?.()));
  while (!signal.aborted) {
    await poller.poll(snapshot).then(
      (round) => print(describe(round, amends), { realtime: round }),
      (error: unknown) => {
        if (signal.aborted) return;
        const { reason, message } =
          error instanceof TimetableError
            ? { reason: 'FEED_UNUSABLE', message: error.message }
            : errorReportOf(error, false);
        print(message, { realtime: null, error: { reason, message } });
      },
    );
    await sleep(pollMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Prints a document for every poll with `-o json`, and otherwise a text only if it differs from the previous one. */
function printer({ terminal, json }: Invocation): (text: string, fields: object) => void {
  let shown = '';
  return (text, fields) => {
    const at = new Date(terminal.now()).toISOString();
    if (json) terminal.out(`${JSON.stringify({ at, ...fields })}\n`);
    else if (text !== shown) terminal.out(`${at} realtime: ${text}\n`);
    shown = text;
  };
}

function describe(
  {
    updates,
    unmatched,
    ignoredStops,
    delays,
    waiting,
    applied,
    heldDays,
    heldByRestore = [],
    undecided,
    failed,
  }: RealtimeRound,
  amends: boolean,
): string {
  const named = (runs: readonly RunKey[]): string =>
    runs.slice(0, NAMED_MAX).map(runPath).join(', ') +
    (runs.length > NAMED_MAX ? ` and ${runs.length - NAMED_MAX} more` : '');
  return [
    `${plural(updates, 'trip update')}, ${unmatched} without a run${ignoredStops > 0 ? `, ${plural(ignoredStops, 'stop update')} ignored` : ''}; ${plural(delays, 'run')} with new delays; ${waiting} waiting to be cancelled or to lose stops`,
    ...applied.map(({ run, change }) => `${runPath(run)}: ${change}`),
    ...heldDays.map(({ date, lost, published, runs }) => {
      const why = amends
        ? `${lost} of ${published} runs on ${date} is more than ${100 * CANCELLED_SHARE_MAX} %`
        : '--amend was not given';
      return `not cancelled or amended, because ${why}: ${named(runs)}. Check them, then use railkv run cancel or railkv run amend --drop`;
    }),
    ...(heldByRestore.length > 0
      ? [
          `not cancelled or amended, because the cluster was restored: ${named(heldByRestore)}. ${RELEASE_ADVICE}`,
        ]
      : []),
    ...(undecided.length > 0
      ? [
          `still suspended, because the feed was not seen to cancel them at their arrival: ${named(undecided)}. Check whether they ran, then use railkv run resume or railkv run cancel`,
        ]
      : []),
    ...failed
      .slice(0, 1)
      .map(
        ({ run, message }) =>
          `${plural(failed.length, 'run')} not updated, such as ${runPath(run)}: ${message}`,
      ),
  ].join('\n  ');
}
