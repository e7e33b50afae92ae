/** Draws the coaches of one class, and the floor plan of one of them with a checkbox for each free seat. A chosen seat shows its passenger's number. */

import type { CoachSeats } from '../../../../client/index.js';
import { lettersBeforeAisle } from '../../../../rules/trains/aisles.js';
import { html } from '../../http/html.js';
import { CURRENT } from '../parts/layout.js';
import type { Html, View } from '../view.js';
import { coachOf } from './draft.js';

export interface SeatChoice {
  /** The coach that the buyer asked to see. */
  readonly coach: number | undefined;
  /** The seat of each passenger. */
  readonly seats: readonly (string | undefined)[];
}

/** @param action The address to which the buttons of the other coaches post the surrounding form. */
export function seatMap(
  view: View,
  coaches: readonly CoachSeats[],
  choice: SeatChoice,
  action: string,
): Html {
  const { texts } = view;
  const chosenCoaches = choice.seats.flatMap((seat) => (seat === undefined ? [] : coachOf(seat)));
  const shown =
    coaches.find(({ number }) => number === (choice.coach ?? chosenCoaches[0])) ??
    coaches.find(({ free }) => free.length >= choice.seats.length) ??
    coaches[0];
  if (shown === undefined) return html``;
  const buttons = coaches.map(
    ({ number, free }) =>
      html`<button class="${chosenCoaches.includes(number) && 'has-choice'}" name="edit" value="coach:${number}" formaction="${action}" formnovalidate ${number === shown.number ? CURRENT : free.length === 0 && 'disabled'}><span class="unseen">${texts.coach}</span> <b class="coach-number">${number}</b> ${texts.freeSeats(free.length)}</button>`,
  );
  return html`<div class="coaches" role="group" aria-label="${texts.coaches}">${buttons}</div>
<input type="hidden" name="coach" value="${shown.number}">
<div class="floor"><div class="coach" role="group" aria-label="${texts.coachNumber(shown.number)}">${rows(view, shown, choice.seats)}</div></div>
<ul class="row legend hint" aria-hidden="true">
<li><span class="key"></span>${texts.seatFree}</li><li><span class="key chosen"></span>${texts.seatChosen}</li><li><span class="key taken"></span>${texts.seatTaken}</li>
</ul>`;
}

function rows({ texts }: View, coach: CoachSeats, chosen: SeatChoice['seats']): Html[] {
  const free = new Set(coach.free);
  const gangways = lettersBeforeAisle(coach.letters, coach.aisles);
  const seat = (row: number, letter: string): Html => {
    const label = `${row}${letter}`;
    const name = `${coach.number}-${label}`;
    if (coach.missing.includes(label)) return html`<span class="seat"></span>`;
    if (!free.has(name))
      return html`<span class="seat"><span class="taken" aria-hidden="true"></span></span>`;
    const side = coach.windows.includes(letter) ? texts.window : coach.aisles.includes(letter) && texts.aisle;
    return html`<label class="seat"><input type="checkbox" name="seat" value="${name}" ${side && html`title="${side}"`} ${chosen.includes(name) && 'checked'}><span data-passenger="${chosen.indexOf(name) + 1 || ''}">${label}</span></label>`;
  };
  return Array.from(
    { length: coach.rows },
    (_, at) =>
      html`<div class="seat-row">${[...coach.letters].map((letter) => [
        seat(at + 1, letter),
        gangways.has(letter) && html`<span class="gangway"></span>`,
      ])}</div>`,
  );
}
