/** Describes what an import has done about portions of one train that have the same coaches. */
import type { RunKey } from '../../../client/index.js';

/** The rides from each of some stations to each of some others, by name. */
export interface Rides {
  readonly from: readonly string[];
  readonly to: readonly string[];
}

export interface SharedSeats {
  readonly run: RunKey;
  /** The runs that have the same coaches on the section. */
  readonly others: readonly RunKey[];
  /** The names of the stations at which the section begins and ends. */
  readonly from: string;
  readonly to: string;
  /**
   * `shortened`: the run sells only the rest of its way. `left-out`: it is not published. `unchanged`: it is published, and its
   * new plan is not applied. `sold-twice`: both runs already sell the section.
   */
  readonly outcome: 'shortened' | 'left-out' | 'unchanged' | 'sold-twice';
  /** The rides of the trip that none of these runs sells. */
  readonly lost: readonly Rides[];
}

/** False if the feed merely lists a part of a train twice, so that nothing is lost. */
export const needsAction = ({ outcome, lost }: SharedSeats): boolean =>
  lost.length > 0 || outcome === 'unchanged' || outcome === 'sold-twice';

export function describeShared({ run, others, from, to, outcome, lost }: SharedSeats): string {
  const shared = `${run.line} ${run.train} ${run.date} has the coaches of ${others.map(({ train }) => train).join(' and ')} from ${from} to ${to}`;
  const rides = lost.map((each) => `from ${each.from.join(', ')} to ${each.to.join(', ')}`).join('; ');
  return `${shared}, ${OUTCOMES[outcome]}${rides === '' ? '' : `. Not on sale: ${rides}`}`;
}

const OUTCOMES: Record<SharedSeats['outcome'], string> = {
  shortened: 'and does not sell that section',
  'left-out': 'and is not published',
  unchanged: 'in the new timetable, and is not amended',
  'sold-twice': 'and both sell those seats',
};
