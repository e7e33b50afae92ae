/** Finds the day on which a run leaves, because the waiting room of that day covers it. */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { departureDayOf } from '../../../rules/orders/rooms.js';
import { runBucket } from '../../../store/tickets/buckets.js';
import type { TicketMachine } from '../../../store/tickets/ticket-machine.js';
import type { Replica } from '../replica/replica.js';

export type RunReplica = Readonly<Replica<pb.Answer.$Properties, TicketMachine>>;

/**
 * @param isChecked Whether the sender has chosen the room by the run's plan, as an order service does. It need not wait for a load.
 * @returns undefined if the run does not exist, or is not in memory and `isChecked`.
 * @throws RailkvError SERVER_BUSY while the run is loaded.
 */
export function departureDayIn(
  replica: RunReplica,
  { line, train, date }: pb.RunKey,
  isChecked: boolean,
): string | undefined {
  const { runs } = replica.machine.state;
  const bucket = runBucket(line, train, date);
  const run = runs.open(bucket, 'seats');
  const plan = run?.plan;
  if (plan !== undefined) return departureDayOf(plan.dayStartMs, plan.timezone, plan.stops[0]!);
  if (isChecked || run !== undefined) return undefined;
  replica.load([bucket]).catch(() => undefined); // A load that finds corrupt rows halts the replica by itself.
  throw new RailkvError('SERVER_BUSY', 'the run is being loaded to find its waiting room: try again', {
    retryAfterMs: 20,
  });
}
