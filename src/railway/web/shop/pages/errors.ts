/** The pages for a wrong address, a missing sign-in, and a request that failed. */

import { RailkvError } from '../../../../client/index.js';
import { describe } from '../../../../env/describe.js';
import { DEFAULT_BRAND } from '../../../sales/brand.js';
import { LANGUAGES, LOCALES } from '../../../sales/texts/language.js';
import type { Gateway } from '../../gateway.js';
import { logoUrlOf } from '../../http/brand-assets.js';
import { html } from '../../http/html.js';
import type { Refusal } from '../../http/request-guard.js';
import { hidden, message, render } from '../parts/layout.js';
import { logFault, problemOf } from '../problem.js';
import { errorText } from '../texts/error-texts.js';
import { TEXTS_IN } from '../texts/texts.js';
import { type Html, SignInRequired, type View } from '../view.js';

const button = (href: string, text: string, kind = ''): Html =>
  html`<a class="button ${kind}" href="${href}">${text}</a>`;

export function notFoundPage(view: View): Response | Promise<Response> {
  const { notFound: title, notFoundDetail, findTrains } = view.texts;
  const content = message('search', title, notFoundDetail, button(view.link('/'), findTrains, 'primary'));
  return render(view, { title, content, status: 404 });
}

export function errorPage(view: View, thrown: unknown): Response | Promise<Response> {
  const { texts } = view;
  if (thrown instanceof SignInRequired) {
    // The visitor gets a link to the sign-in and not a redirect, because the content security policy would block a form
    // submission that is redirected to the identity provider.
    const link = button(view.signInUrl() ?? view.link('/'), texts.signIn, 'primary');
    return render(view, {
      title: texts.signInFirst,
      content: message('person', texts.signInFirst, texts.signInDetail, link),
    });
  }
  const error = thrown instanceof RailkvError ? thrown : new RailkvError('INTERNAL', describe(thrown));
  logFault(view, error);
  const { cause, next } = problemOf(view, error);
  const actions = html`${next && button(next.href, next.text, 'primary')}${button(view.link('/'), texts.findTrains)}${button(view.link('/orders'), texts.myOrders)}`;
  return render(view, {
    title: texts.failed,
    content: message('alert', texts.failed, cause, actions),
    failure: error,
  });
}

/** The page for a request that the listener refused before the shop saw it. Its language is unknown, so the page has both. */
export function refusalPage(gateway: Gateway, { cause, status, error, form }: Refusal): Response {
  const { basePath, brand = DEFAULT_BRAND } = gateway;
  const parts = LANGUAGES.map((language) => {
    const texts = TEXTS_IN[language];
    const detail =
      cause === 'rate' || cause === 'busy' || cause === 'cluster'
        ? errorText(error, language)
        : texts.requestRefused;
    return html`<p lang="${LOCALES[language].tag}">${detail} <a href="${basePath}/${language}/">${texts.buyTickets}</a></p>`;
  });
  const again =
    form &&
    html`<form method="post">${[...form].map(([name, value]) => hidden(name, value))}
<button class="button primary">${LANGUAGES.map((language) => TEXTS_IN[language].tryAgain).join(' · ')}</button></form>`;
  const page = html`<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>${brand.name.en}</title><link rel="icon" href="${logoUrlOf(gateway)}"><link rel="stylesheet" href="${basePath}/assets/shop.css">
${brand.colors && html`<link rel="stylesheet" href="${basePath}/assets/brand.css">`}
<script src="${basePath}/assets/shop.js"></script>
<main class="wrap narrow page" ${error.retryAfterMs > 0 && !form && 'data-refused'}><div class="card stack message"><h1>${brand.name.en}</h1>${parts}${again}</div></main></html>`;
  return new Response(page.toString(), {
    status,
    headers: { 'content-type': 'text/html; charset=utf-8' },
  });
}
