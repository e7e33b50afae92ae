/**
 * Repairs delays whose expected times run backwards, which the cluster refuses. Feeds contradict themselves, and a stored delay that
 * the feed does not mention any more can contradict a new one.
 */
import type { StopDelay } from '../../../client/index.js';
import { eventsOf, type RunEvent, type TimedRun } from '../../../rules/trains/expected-times.js';

/**
 * A time that the feed does not predict gives way to those that it does. Of two predictions the earlier stop's counts, because it is
 * nearer to the train.
 */
export function runningForward(
  { stops }: Pick<TimedRun, 'stops'>,
  delays: readonly StopDelay[],
  isPredicted: (event: RunEvent) => boolean,
): StopDelay[] {
  const repaired = delays.map((delay) => ({ ...delay }));
  const events = eventsOf({ stops });
  const expectedS = ({ stop, time }: RunEvent): number => stops[stop]![time] + repaired[stop]![time];
  const expect = ({ stop, time }: RunEvent, timeS: number): void => {
    repaired[stop]![time] = Math.max(0, timeS - stops[stop]![time]);
  };
  const postpone = (ordered: readonly RunEvent[]): void => {
    for (const [at, event] of ordered.entries())
      expect(event, Math.max(expectedS(event), expectedS(ordered[at - 1] ?? event)));
  };
  postpone(events.filter(isPredicted));
  let latestS = Infinity;
  for (const event of events.toReversed())
    if (isPredicted(event)) latestS = expectedS(event);
    else expect(event, Math.min(expectedS(event), latestS));
  postpone(events);
  return repaired;
}
