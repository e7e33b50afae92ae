/** Lists the seats of a run that a purchase can name for one journey. */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import type { Run } from '../runs/run.js';

/** @throws RailkvError INVALID_REQUEST if the run does not have the journey */
export function seatMapOf(run: Run, journey: pb.SeatMapRequest): pb.SeatMap {
  const { fromStop: from, toStop: to } = journey;
  const { segments } = run.presentPlan;
  if (from >= to || to > segments)
    throw new RailkvError(
      'INVALID_REQUEST',
      `the run has no journey from stop ${from} to stop ${to}: give two of the stops 0 to ${segments}, in order of travel`,
      { metadata: { field: 'seat_map' } },
    );
  const free: string[] = [];
  for (const [name, inventory] of run.classes) {
    const quota = new Set(run.blocks.quotaSeats(name, from, to));
    const { layout } = inventory;
    for (let seat = 0; seat < layout.count; seat += 1)
      if (quota.has(seat) || (!layout.isRemoved(seat) && inventory.isFree(seat, from, to)))
        free.push(layout.name(seat));
  }
  return { free };
}
