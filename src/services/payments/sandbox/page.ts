/** The payment page of the sandbox bank, in plain HTML without scripts. */
import { formatAmount } from '../../../client/currency.js';
import type { Account } from './book.js';
import { CARDS } from './cards.js';

const STATES = {
  open: 'to pay',
  pending: 'pending at the bank: reload this page in a moment',
  paid: 'paid',
  closed: 'closed: the time to pay is over',
} as const;

/** @param problem Why the last payment attempt failed. */
export function payPage(
  { amount, currency, order, state, id, returnUrl }: Account,
  problem?: string,
): string {
  const cards = Object.entries(CARDS).map(
    ([name, { does }]) => `<p><button name="card" value="${name}">${name}</button> ${does}</p>`,
  );
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Sandbox bank</title>
<style>body { font: 1em/1.5 system-ui; max-width: 40em; margin: 2em auto; padding: 0 1em } button { min-width: 8em }</style>
</head>
<body>
<h1>${text(formatAmount(amount, currency))}</h1>
<p>for ${text(order.reference)}: <strong>${STATES[state]}</strong></p>
${problem === undefined ? '' : `<p role="alert">${text(problem)}</p>\n`}${
  state === 'open'
    ? `<form method="post" action="/pay/${encodeURIComponent(id)}">\n<p>No real money moves here. Pay with a card that</p>\n${cards.join('\n')}\n</form>\n`
    : ''
}${returnUrl === undefined ? '' : `<p><a href="${text(returnUrl)}">Back to the shop</a></p>\n`}</body>
</html>
`;
}

const ESCAPES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };
const text = (raw: string): string => raw.replace(/[&<>"]/g, (character) => ESCAPES[character] ?? '');
