/** The frame of every page, and the small blocks that pages share: booking steps, notices, messages and form fields. */

import type { ContentfulStatusCode } from 'hono/utils/http-status';
import type { RailkvError } from '../../../../client/index.js';
import { isolate } from '../../../../text/isolate.js';
import { DEFAULT_BRAND, linksOf, paletteOf } from '../../../sales/brand.js';
import { LANGUAGES, LOCALES } from '../../../sales/texts/language.js';
import { logoUrlOf } from '../../http/brand-assets.js';
import { bytesOf, html } from '../../http/html.js';
import { problemOf } from '../problem.js';
import type { Html, View } from '../view.js';
import { type IconName, icon } from './icons.js';

/** The files that only some pages load. */
const FILES_FOR = {
  search: ['shop-search.css'],
  legs: ['shop-connections.css'],
  checkout: ['shop-booking.css', 'shop-checkout.css', 'shop-checkout.js'],
};

export interface Page {
  readonly title: string;
  readonly content: Html;
  readonly needs?: readonly (keyof typeof FILES_FOR | false)[];
  /** The error that the page explains, which decides its status. */
  readonly failure?: RailkvError | undefined;
  readonly status?: ContentfulStatusCode;
}

export async function render(
  view: View,
  { title, content, needs = [], failure, status = failure ? problemOf(view, failure).status : 200 }: Page,
): Promise<Response> {
  const { texts, language, fragments } = view;
  const { brand = DEFAULT_BRAND } = view.shop.gateway;
  if (status === 503) view.context.header('retry-after', '1');
  const page = html`${fragments.part('start', '', () => start(view))}<title>${status >= 400 && texts.errorPrefix}${title} · ${brand.name[language]}</title>
${fragments.part('files', needs.join(), () => filesAndBodyStart(view, needs))}
${view.formId && defaultButton(view.formId, texts.reserve)}
${masthead(view)}
<main id="content" tabindex="-1">${view.unread.size > 0 && unreadNotice(view)}${view.alerts}${view.hasTrialFares && fragments.part('trial', '', () => html`<div class="wrap trial">${notice('warn', texts.trialFares)}</div>`)}${content}</main>
${fragments.part('footer', '', () => footer(view))}`;
  return view.context.body(bytesOf(page), status, { 'content-type': 'text/html; charset=UTF-8' });
}

function unreadNotice(view: View): Html {
  const parts = [...view.unread].sort().map((part) => html`${view.texts[part]} `);
  const again = html`<a class="nowrap" href="${view.link(view.here)}">${view.texts.tryAgain}</a>`;
  return html`<div class="wrap stack alerts screen-only">${notice('warn', html`${parts}${again}`)}</div>`;
}

const start = ({
  language,
  shop: {
    gateway: { brand = DEFAULT_BRAND },
  },
}: View): Html => html`<!doctype html>
<html lang="${LOCALES[language].tag}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="theme-color" content="${paletteOf(brand).primary}">
`;

function filesAndBodyStart(view: View, needs: NonNullable<Page['needs']>): Html {
  const { texts } = view;
  const { gateway } = view.shop;
  const { brand = DEFAULT_BRAND } = gateway;
  const files = [
    'shop.js',
    'shop.css',
    ...needs.flatMap((need) => (need ? FILES_FOR[need] : [])),
    'shop-ticket.css',
    ...(brand.colors ? ['brand.css'] : []),
  ];
  return html`<link rel="icon" href="${logoUrlOf(gateway)}">
${files.map((name) => (name.endsWith('.js') ? html`<script src="${view.asset(name)}"></script>` : html`<link rel="stylesheet" href="${view.asset(name)}">`))}
</head>
<body>
<a class="skip" href="#content">${texts.skipToContent}</a>`;
}

function footer({ texts, language, shop }: View): Html {
  const { brand = DEFAULT_BRAND } = shop.gateway;
  const links = linksOf(brand, language).map(({ url, text }) => html`<a href="${url}">${text}</a>`);
  return html`<footer class="footer"><div class="wrap row spread"><div class="row"><b>${brand.name[language]}</b>${links}</div><span>${texts.footer}</span></div></footer>
</body>
</html>`;
}

/** The Enter key presses the first button that belongs to a form. Without this button, that would be the language switch. */
const defaultButton = (formId: string, text: string): Html =>
  html`<button class="unseen" form="${formId}" tabindex="-1" aria-hidden="true">${text}</button>`;

const MENU = [
  ['/', 'buyTickets'],
  ['/orders', 'myOrders'],
  ['/contact', 'contact'],
] as const;

function brandAndMenu(view: View, current: string): Html {
  const { texts } = view;
  const { gateway } = view.shop;
  return html`<a class="brand" href="${view.link('/')}">${mark(view)}${gateway.brand ? gateway.brand.name[view.language] : html`railkv <span>${texts.shopName}</span>`}</a>
<nav class="menu" aria-label="${texts.mainMenu}">${MENU.map(
    ([path, text]) => html`<a href="${view.link(path)}" ${path === current && CURRENT}>${texts[text]}</a>`,
  )}</nav>`;
}

function masthead(view: View): Html {
  const { texts, here, isSignedIn } = view;
  const { gateway, identity } = view.shop;
  const [current = ''] = MENU.findLast(([path]) => here.startsWith(path)) ?? [];
  const signInUrl = isSignedIn === false && view.signInUrl();
  return html`<header class="masthead"><div class="wrap">
${view.fragments.part('menu', current, () => brandAndMenu(view, current))}
<div class="account">
${LANGUAGES.filter((other) => other !== view.language).map((other) =>
  view.formId
    ? html`<button form="${view.formId}" name="edit" value="language:${other}" formnovalidate lang="${LOCALES[other].tag}">${icon('globe')}${LOCALES[other].name}</button>`
    : html`<a href="${gateway.basePath}/${other}${here}" lang="${LOCALES[other].tag}" hreflang="${other}">${icon('globe')}${LOCALES[other].name}</a>`,
)}
${signInUrl && html`<a href="${signInUrl}">${texts.signIn}</a>`}
${isSignedIn && identity.signOutUrl && html`<form method="post" action="${identity.signOutUrl}">${hidden('returnTo', `/${view.language}/`)}<button>${texts.signOut}</button></form>`}
</div>
</div></header>`;
}

/** A card whose optional content is folded away. Its fields are submitted even while it is closed. */
export const fold = (id: string, title: string, isOpen: boolean, content: Html): Html =>
  html`<details class="card fold" id="${id}" ${isOpen && 'open'}><summary><h2>${title}</h2></summary><div class="stack">${content}</div></details>`;

export const CURRENT = html`aria-current="true"`;

/** A railway's own logo stands on white, because it may have the colour of the header. */
export const mark = ({ shop: { gateway } }: View): Html =>
  html`<img src="${logoUrlOf(gateway)}" alt="" ${gateway.brand?.logo ? html`class="logo"` : html`width="32"`} height="32">`;

const STEPS = ['stepTrain', 'stepPassengers', 'stepPayment', 'stepTicket'] as const;

export const steps = (view: View, current: (typeof STEPS)[number]): Html =>
  view.fragments.part('steps', current, () => stepList(view, current));

function stepList({ texts }: View, current: (typeof STEPS)[number]): Html {
  const items = STEPS.map(
    (step, at) =>
      html`<li class="${at < STEPS.indexOf(current) && 'done'}" ${step === current && html`aria-current="step"`}>${texts[step]}</li>`,
  );
  return html`<ol class="steps" aria-label="${texts.steps}">${items}</ol>`;
}

export type Tone = 'plain' | 'good' | 'warn' | 'bad';

const TONE_ICONS: Record<Tone, IconName> = { plain: 'info', good: 'check', warn: 'alert', bad: 'alert' };

export const notice = (tone: Tone, content: Html | string): Html =>
  html`<div class="notice ${tone}" ${tone === 'bad' && html`role="alert"`}>${icon(TONE_ICONS[tone])}<p>${content}</p></div>`;

export const badge = (tone: Tone, text: string): Html => html`<span class="badge ${tone}">${text}</span>`;

/** Explains an error, with a link to its next step. */
export function errorNotice(view: View, error: RailkvError, train?: string): Html {
  const { cause, next } = problemOf(view, error);
  return notice(
    'bad',
    html`${train && html`<b>${train}</b><br>`}${cause}${next && html` <a href="${next.href}">${next.text}</a>`}`,
  );
}

/** A page that consists of one message and the actions that lead on from it. */
export const message = (name: IconName, title: string, detail: string, actions: Html): Html =>
  html`<div class="wrap narrow page"><div class="card stack message">
${icon(name)}<h1>${title}</h1><p class="lead">${detail}</p><div class="row">${actions}</div>
</div></div>`;

export const sumRow = (name: string, value: string | undefined, kind = ''): Html =>
  html`<div class="${kind}"><dt>${name}</dt><dd>${value}</dd></div>`;

export const hidden = (name: string, value: string | number): Html =>
  html`<input type="hidden" name="${name}" value="${value}">`;

export interface Field {
  readonly id: string;
  readonly name: string;
  readonly label: string;
  readonly value: string;
  readonly attributes: Html;
  readonly error?: Html | string | undefined;
}

/** An input with its label, and with its error where screen readers find it. */
export const field = ({ id, name, label, value, attributes, error }: Field): Html =>
  html`<div class="field"><label class="label" for="${id}">${label}</label>
<input class="input" id="${id}" name="${name}" value="${value}" ${attributes} ${error && html`aria-invalid="true" aria-describedby="${id}-error"`}>
${error && html`<div class="field-error" id="${id}-error">${error}</div>`}</div>`;

export interface Select extends Omit<Field, 'attributes' | 'error'> {
  readonly options: readonly (readonly [value: string, text: string])[];
}

export const select = ({ id, name, label, value, options }: Select): Html =>
  html`<div class="field"><label class="label" for="${id}">${label}</label>
<select class="input" id="${id}" name="${name}">${options.map(
    ([each, text]) => html`<option value="${each}" ${each === value && 'selected'}>${isolate(text)}</option>`,
  )}</select></div>`;
