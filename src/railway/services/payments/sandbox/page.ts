/** The payment page of the sandbox bank, in plain HTML without scripts. */
import { html, raw } from 'hono/html';
import { formatAmount } from '../../../../client/currency.js';
import type { Account } from './book.js';
import { CARDS, type Card, type CardName } from './cards.js';
import { ICON, STYLE } from './page-style.js';
import { PAGE_TEXTS, type PageLanguage, type PageTexts } from './page-texts.js';

/**
 * The page's Content-Security-Policy. It has no `form-action` directive, because browsers also apply that directive to the
 * redirect back to the shop. The shop may have an address that a policy cannot express, such as `[::1]`.
 */
export const PAGE_POLICY =
  "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; frame-ancestors 'none'";

/** @param tried The card that the payer has just used. */
export async function payPage(account: Account, language: PageLanguage, tried?: Card): Promise<string> {
  const { order, state, returnUrl } = account;
  const texts: PageTexts = PAGE_TEXTS[language];
  const other = language === 'en' ? 'zh' : 'en';
  const amount = formatAmount(account.amount, account.currency);
  const self = `?lang=${language}`;
  const link = (href: string | undefined, label: string, isPrimary = false) =>
    href !== undefined && html`<a class="button${isPrimary ? ' primary' : ''}" href="${href}">${label}</a>`;
  const problem = tried?.declined === undefined ? tried?.lateMs && texts.late : texts.declined;
  const actions =
    state === 'open'
      ? html`${problem && html`<p class="problem" role="alert">${problem}</p>`}
<form method="post" action="${self}"><button class="primary" name="card" value="good">${texts.pay(amount)}</button></form>
${link(returnUrl, texts.giveUp)}`
      : html`<p>${texts.explanations[state]}</p>
${state === 'pending' && link(self, texts.reload, true)}${link(returnUrl, texts.back, state !== 'pending')}`;
  const page = await html`<!doctype html>
<html lang="${texts.tag}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${texts.headings[state]} · railkv ${texts.bank}</title>
<link rel="icon" href="${ICON}">
<style>${raw(STYLE)}</style>
</head>
<body>
<header><div>
<img src="${ICON}" alt="" width="32" height="32"><strong>railkv</strong><span>${texts.bank}</span>
<a href="?lang=${other}" lang="${PAGE_TEXTS[other].tag}">${PAGE_TEXTS[other].name}</a>
</div></header>
<main>
<p class="warning">${texts.warning}</p>
<section>
<h1 class="${state}">${texts.headings[state]}</h1>
<p class="amount">${amount}</p>
<p class="order">${texts.order} ${order.reference}</p>
${actions}
</section>
${state === 'open' && otherCards(texts, self)}
</main>
</body>
</html>
`;
  return page.toString();
}

function otherCards(texts: PageTexts, action: string) {
  const names = (Object.keys(CARDS) as CardName[]).filter((name) => name !== 'good');
  return html`<details><summary>${texts.otherCards}</summary>
<form method="post" action="${action}">
${names.map((name) => html`<button name="card" value="${name}"><span lang="en">${name}</span> <small>${texts.card(name)}</small></button>`)}
</form></details>`;
}
