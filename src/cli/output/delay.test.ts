import { expect, it } from 'vitest';
import { describeDelay } from './delay.js';

const at = (time: string): number => Date.parse(`2027-01-08T${time}-06:00`);
const journey = {
  from: { station: 'C', name: 'Cport', stop: 2 },
  to: { station: 'D', name: 'Dport', stop: 3 },
  departureMs: at('22:00'),
  arrivalMs: at('23:30'),
};

it.each([
  [10, 'departs 22:10 (+10 min), arrives 23:40 (+10 min)'],
  [60, 'departs 23:00 (+60 min), arrives 2027-01-09 00:30 (+60 min)'],
  [150, 'departs 2027-01-09 00:30 (+150 min), arrives 2027-01-09 02:00 (+150 min)'],
])(
  'names the day of each time that is not on the day of the ticket, for a delay of %i minutes',
  (minutes, text) => {
    const delay = { departureS: 60 * minutes, arrivalS: 60 * minutes, asOfMs: at('21:50') };
    expect(describeDelay(journey, delay, 'America/Chicago')).toBe(`${text} (as of 21:50)`);
  },
);
