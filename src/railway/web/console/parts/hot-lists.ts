/** Lists the busiest lines and trains, and the most frequent refusals. The busiest callers are not shown, because they may be buyers. */
import { html } from 'hono/html';
import type { HotName } from '../../../../client/index.js';
import type { Rates } from '../../../../health/rates.js';
import { formatRate } from '../../../../text/format.js';
import type { Content, Html, Page } from '../page.js';
import { bar, card, empty, whenRead } from './elements.js';

/**
 * Renders the lists of the busiest lines, trains and refusal reasons.
 * @param max The maximum number of names in each list.
 */
export function hotLists(page: Page, max: number): Html {
  const { traffic } = page.poller;
  const list = (title: string, of: (rates: Rates) => readonly HotName[], label: (name: string) => Content) =>
    card(
      title,
      whenRead(traffic, (rates) => ranking(of(rates).slice(0, max), label)),
      { reading: traffic },
    );
  return html`<div class="columns" data-key="hot">
    ${list(
      'Hot lines',
      (rates) => rates.lines,
      (line) => html`<a href="${page.link('/runs', { line })}">${line}</a>`,
    )}
    ${list(
      'Hot trains',
      (rates) => rates.trains,
      (name) => runLink(page, name),
    )}
    ${list(
      'Refusals by reason',
      (rates) => rates.refusals,
      (reason) => reason,
    )}
  </div>`;
}

function ranking(names: readonly HotName[], label: (name: string) => Content): Html {
  const [first] = names;
  if (first === undefined) return empty('None at the moment.');
  const items = names.map(
    ({ name, perSecond }) =>
      html`<li data-key="${name}"><span>${label(name)}</span><b>${formatRate(perSecond)}/s</b>${bar(first.perSecond, [['share', perSecond]])}</li>`,
  );
  return html`<ol class="ranking">${items}</ol>`;
}

/** @param name `line/train/date`. The train's number may contain a slash too. */
function runLink(page: Page, name: string): Content {
  const [, line, train, date] = /^([^/]*)\/(.*)\/([^/]*)$/s.exec(name) ?? [];
  return html`<a href="${page.link('/runs/seats', { line, train, date })}">${train}</a> <small>${line}, ${date}</small>`;
}
