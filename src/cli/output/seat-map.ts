/** Draws the coaches of a train as text, with one column for each row of seats. */

import type { CoachSeats } from '../../client/index.js';
import { seatName } from '../../rules/orders/passenger-choices.js';
import { lettersBeforeAisle } from '../../rules/trains/aisles.js';
import type { Colours } from './colour.js';

/** A longer coach continues in a second drawing, so that it fits into 100 columns. */
const ROWS_PER_DRAWING = 22;

export function renderCoach(coach: CoachSeats, colours: Colours): string {
  const free = new Set(coach.free);
  const missing = new Set(coach.missing);
  const width = Math.max(2, String(coach.rows).length) + 1;
  const cell = (row: number, letter: string): string => {
    if (missing.has(`${row}${letter}`)) return ' '.repeat(width);
    const isFree = free.has(seatName(coach.number, `${row}${letter}`));
    return ' '.repeat(width - 1) + (isFree ? colours.green('o') : colours.dim('x'));
  };
  const beforeAisle = lettersBeforeAisle(coach.letters, coach.aisles);
  const lines = [`${colours.bold(`coach ${coach.number}`)}  ${coach.class}  ${free.size} free`];
  for (let first = 1; first <= coach.rows; first += ROWS_PER_DRAWING) {
    const length = Math.min(ROWS_PER_DRAWING, coach.rows - first + 1);
    const rows = Array.from({ length }, (_, at) => first + at);
    lines.push(`   ${rows.map((row) => String(row).padStart(width)).join('')}`);
    for (const letter of coach.letters) {
      const side = coach.windows.includes(letter) ? colours.dim('  window') : '';
      lines.push(`  ${letter}${rows.map((row) => cell(row, letter)).join('')}${side}`.trimEnd());
      if (beforeAisle.has(letter)) lines.push('');
    }
  }
  return `${lines.join('\n')}\n`;
}
