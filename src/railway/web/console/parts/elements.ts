/** The small elements that the console's screens are made of: cards, tables, figures, labels and page links. */
import { html } from 'hono/html';
import type { RailkvError } from '../../../../client/index.js';
import type { StateWord } from '../../../../health/nodes/node-state.js';
import type { Content, Html, Page } from '../page.js';
import { problemOf } from '../problem.js';
import type { Reading } from '../shared-read.js';
import { withCommands } from './problem-list.js';

export type Tone = StateWord['tone'];

export const count = (value: number): string => value.toLocaleString('en');

export const pill = ({ text, tone }: StateWord): Html => html`<span class="pill ${tone}">${text}</span>`;

export const empty = (text: Content): Html => html`<p class="empty">${text}</p>`;

/** Says how long ago something happened. console.js keeps the text up to date, in the same format. */
export function ago(ms: number): Html {
  const seconds = Math.max(0, Math.round(ms / 1_000));
  const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3_600)];
  const text = seconds < 120 ? `${seconds} s` : minutes < 120 ? `${minutes} min` : `${hours} h`;
  return html`<span data-ago="${seconds}">${text} ago</span>`;
}

/** Shows how old the data of a read from the cluster is, and marks the age if the latest attempt to read it has failed. */
export function age({ value, ageMs, failure }: Reading<unknown>): Content {
  if (value === undefined) return undefined;
  return html`<span class="age${failure && ' stale'}">${failure ? 'last read' : 'read'} ${ago(ageMs)}</span>`;
}

export interface CardOptions {
  /** The read from the cluster that supplied the card's data. The card shows the age of that data. */
  readonly reading?: Reading<unknown>;
  /** A link or a note beside the title. */
  readonly aside?: Content;
}

export function card(title: string, body: Content, { reading, aside }: CardOptions = {}): Html {
  return html`<section class="card" data-key="${title}">
    <header><h2>${title}</h2>${aside}${reading && age(reading)}</header>${body}
  </section>`;
}

/** Renders the value of a reading, or says why there is none. */
export function whenRead<T>(
  { value, failure }: Reading<T | undefined>,
  render: (value: T) => Content,
): Content {
  if (value !== undefined) return render(value);
  return empty(failure === undefined ? 'Waiting for the cluster.' : explained(failure));
}

/** Renders the cause of a failed read, and the next step. */
export function explained(failure: RailkvError): Content {
  const { cause, next } = problemOf(failure);
  return [`${cause}; `, withCommands(next)];
}

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => Content;
  /** `number` aligns the cells to the right. `text` lets them wrap. */
  readonly kind?: 'number' | 'text';
}

/** Wraps a table or picture that may be wider than the window, so that it scrolls by itself, also with the keyboard. */
export const scrolling = (label: string, content: Content): Html =>
  html`<div class="scroll" tabindex="0" role="group" aria-label="${label}">${content}</div>`;

/**
 * The first column holds the headings of the rows.
 * @param keyOf Identifies a row across updates, so that a link in it keeps the focus when the rows change their order.
 */
export function table<Row>(
  label: string,
  rows: readonly Row[],
  keyOf: (row: Row) => string | number,
  columns: readonly Column<Row>[],
): Html {
  const heads = columns.map(({ title, kind }) => html`<th scope="col" class="${kind}">${title}</th>`);
  const cells = (row: Row) =>
    columns.map(({ cell, kind }, at) =>
      at === 0
        ? html`<th scope="row" class="${kind}">${cell(row)}</th>`
        : html`<td class="${kind}">${cell(row)}</td>`,
    );
  const body = rows.map((row) => html`<tr data-key="${keyOf(row)}">${cells(row)}</tr>`);
  return scrolling(label, html`<table><thead><tr>${heads}</tr></thead><tbody>${body}</tbody></table>`);
}

export interface Figure {
  readonly label: string;
  readonly value: Content;
  readonly detail?: Content;
  readonly tone?: Tone;
  readonly href?: string;
}

export function figures(list: readonly Figure[]): Html {
  const items = list.map(
    ({ label, value, detail, tone, href }) => html`<div class="${tone}">
      <dt>${href === undefined ? label : html`<a href="${href}">${label}</a>`}</dt>
      <dd><b>${value}</b> ${detail}</dd>
    </div>`,
  );
  return html`<dl class="figures">${items}</dl>`;
}

/** Draws the parts of a whole side by side. It is an SVG, because the content security policy forbids inline styles. */
export function bar(whole: number, parts: readonly (readonly [name: string, size: number])[]): Html {
  let start = 0;
  const shapes = parts.map(([name, size]) => {
    const [x, width] = [start, whole > 0 ? (100 * size) / whole : 0];
    start += width;
    return html`<rect class="${name}" x="${x.toFixed(1)}" width="${width.toFixed(1)}" height="1"/>`;
  });
  return html`<svg class="bar" viewBox="0 0 100 1" preserveAspectRatio="none" aria-hidden="true">${shapes}</svg>`;
}

export const legend = (items: readonly (readonly [name: string, text: string])[]): Html =>
  html`<ul class="legend">${items.map(([name, text]) => html`<li><i class="mark ${name}"></i>${text}</li>`)}</ul>`;

/** A drop-down list of a filter form, in which the value of the present request is selected. */
export function choice(
  label: string,
  name: string,
  chosen: string | undefined,
  options: readonly (readonly [value: string, text: string])[],
): Html {
  const items = options.map(
    ([value, text]) => html`<option value="${value}"${value === chosen && ' selected'}>${text}</option>`,
  );
  return html`<label>${label}<select name="${name}">${items}</select></label>`;
}

const PAGE_SIZE = 100;

/** Returns the items of the requested page, and the links to its neighbours. A page number out of range shows the nearest page. */
export function paged<T>(
  page: Page,
  all: readonly T[],
): { readonly items: readonly T[]; readonly pager: Content } {
  const last = Math.max(1, Math.ceil(all.length / PAGE_SIZE));
  const at = Math.min(last, Math.max(1, Number.parseInt(page.query['page'] ?? '', 10) || 1));
  const first = (at - 1) * PAGE_SIZE;
  const items = all.slice(first, first + PAGE_SIZE);
  const to = (number: number, rel: string, text: string) =>
    html`<a class="button" rel="${rel}" data-key="${rel}" href="${page.link(page.path, { ...page.query, page: number })}">${text}</a>`;
  const pager =
    last > 1 &&
    html`<nav class="pager" aria-label="Pages">
      <span>${count(first + 1)} to ${count(first + items.length)} of ${count(all.length)}</span>
      ${at > 1 && to(at - 1, 'prev', 'Previous')}${at < last && to(at + 1, 'next', 'Next')}
    </nav>`;
  return { items, pager };
}
