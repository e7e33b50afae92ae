/** The console's screens of the timetable: the runs of a line on one date, and the seats of one run by segment. */
import { html } from 'hono/html';
import type { ClassInventory, RunDetail, RunSummary } from '../../../client/index.js';
import { isCalendarDate } from '../../../text/dates.js';
import { formatJourney } from '../../../text/format.js';
import { dateIn, timeIn } from '../../../text/time-zones.js';
import { RUNS_MAX, type RunSeats, SEGMENTS_MAX } from '../lookups.js';
import type { Content, Html, Page, Screen } from '../page.js';
import { bar, card, choice, count, empty, legend, paged, pill, table, whenRead } from '../parts/elements.js';
import { coachPicture, coachTable } from '../parts/seat-picture.js';

export async function runsScreen(page: Page): Promise<Screen> {
  const { lines = [] } = page.status.view;
  const line = page.query['line'] || lines[0]?.line;
  const screen = { title: 'Runs', lead: 'A run is one train on one date. Choose a run to see its seats.' };
  if (line === undefined)
    return { ...screen, body: empty('No line is registered, or the lines could not be read.') };
  const date = page.query['date'] || (await page.lookups.comingDate(line)).value || dateIn('UTC', page.nowMs);
  const form = html`<form class="filter" action="${page.link('/runs')}" data-keep>
    ${choice(
      'Line',
      'line',
      line,
      lines.map((each) => [each.line, each.name === each.line ? each.line : `${each.line} (${each.name})`]),
    )}
    <label>Date of origin<input type="date" name="date" value="${date}"></label>
    <button class="button primary">Show</button>
  </form>`;
  if (!isCalendarDate(date))
    return {
      ...screen,
      body: [form, empty(`${date} is not a date. Choose one such as 2026-12-01.`)],
      httpStatus: 400,
    };
  const reading = await page.lookups.runs(line, date);
  return {
    ...screen,
    body: [
      form,
      card(
        `${line} on ${date}`,
        whenRead(reading, (runs) => runList(page, runs)),
        { reading },
      ),
    ],
  };
}

function runList(page: Page, runs: readonly RunSummary[]): Content {
  if (runs.length === 0) return empty('No run is published on this line for this date.');
  const { items, pager } = paged(page, runs);
  const time = (timezone: string | undefined, ms: number): string =>
    timezone === undefined ? `${timeIn('UTC', ms)} UTC` : timeIn(timezone, ms);
  return [
    table('Runs', items, ({ run }) => run.train, [
      {
        title: 'Train',
        cell: ({ run, cancelled }) =>
          html`<a href="${page.link('/runs/seats', { ...run })}">${run.train}</a> ${cancelled && pill({ text: 'cancelled', tone: 'bad' })}`,
      },
      { title: 'From', cell: ({ fromName }) => fromName },
      { title: 'Departs', kind: 'number', cell: (run) => time(run.fromTimezone, run.departureMs) },
      { title: 'To', cell: ({ toName }) => toName },
      { title: 'Arrives', kind: 'number', cell: (run) => time(run.toTimezone, run.arrivalMs) },
      { title: 'Duration', kind: 'number', cell: (run) => formatJourney(run.arrivalMs - run.departureMs) },
      { title: 'Stops', kind: 'number', cell: ({ stops }) => stops },
    ]),
    pager,
    runs.length === RUNS_MAX &&
      html`<p class="note">Only the first ${count(RUNS_MAX)} train numbers are listed.</p>`,
  ];
}

export async function seatsScreen(page: Page): Promise<Screen> {
  const { line = '', train = '', date = '' } = page.query;
  if (line === '' || train === '' || !isCalendarDate(date))
    return {
      title: 'Seats',
      body: empty(html`This address names no run. <a href="${page.link('/runs')}">Choose a run</a>.`),
      httpStatus: 400,
    };
  const reading = await page.lookups.seats({ line, train, date });
  const title = `Train ${train}`;
  const back = html`<a href="${page.link('/runs', { line, date })}">Other runs of ${line}</a>`;
  const { value: seats, failure } = reading;
  if (seats === undefined)
    return {
      title,
      lead: back,
      body: whenRead(reading, () => undefined),
      httpStatus:
        failure?.reason === 'INVALID_REQUEST' ? 400 : failure?.reason.endsWith('_NOT_FOUND') ? 404 : 503,
    };
  const { detail, coaches } = seats;
  const chosen = coaches.find(({ number }) => String(number) === page.query['coach']);
  return {
    title,
    lead: html`${date}, ${detail.stops[0]?.name} to ${detail.stops.at(-1)?.name} ${saleState(detail)} · ${back}`,
    body: [
      card('Seats by segment', pictures(page, seats), { reading }),
      chosen &&
        html`<div id="coach">${card(`Coach ${chosen.number}`, coachTable(seats, chosen), { reading })}</div>`,
      card('Free seats by class', inventory(detail), { reading }),
    ],
  };
}

const saleState = ({ cancelled, open }: RunDetail): Content =>
  cancelled ? pill({ text: 'cancelled', tone: 'bad' }) : !open && pill({ text: 'sale closed', tone: 'warn' });

function pictures({ link, path, query }: Page, seats: RunSeats): Content {
  if (seats.coaches.length === 0)
    return empty(`The seats are drawn only for runs of up to ${SEGMENTS_MAX} segments.`);
  const coaches = seats.coaches.map((coach) =>
    coachPicture(
      seats,
      coach,
      `${link(path, { ...query, coach: coach.number })}#coach`,
      String(coach.number) === query['coach'],
    ),
  );
  return [
    html`<p class="note">In each coach, a row is a seat, and the route runs from left to right. Choose a coach to see the names.</p>`,
    html`<ul class="coaches">${coaches}</ul>`,
    legend([
      ['sold', 'sold, held or blocked'],
      ['free', 'free'],
    ]),
  ];
}

function inventory({ stops, inventory: classes }: RunDetail): Content {
  const segments = stops.slice(1).map((to, at) => ({ at, from: stops[at]!, to }));
  return [
    table('Seats by class and segment', segments, ({ at }) => at, [
      { title: 'Segment', cell: ({ from, to }) => `${from.name} to ${to.name}` },
      ...classes.map((each) => ({
        title: `${each.class} (${count(each.published)})`,
        cell: ({ at }: { at: number }) => occupancy(each, at),
      })),
    ]),
    legend([
      ['sold', 'sold'],
      ['held', 'held'],
      ['blocked', 'blocked'],
      ['free', 'free'],
    ]),
  ];
}

function occupancy({ published, free, held, sold, blocked = [] }: ClassInventory, at: number): Html {
  const parts = Object.entries({ sold, held, blocked }).map(
    ([name, seats]) => [name, seats[at] ?? 0] as const,
  );
  const taken = parts.filter(([, seats]) => seats > 0).map(([name, seats]) => `${count(seats)} ${name}`);
  return html`<div class="occupancy"><b>${count(free[at] ?? 0)} free</b> <span>${taken.join(', ')}</span>${bar(published, parts)}</div>`;
}
