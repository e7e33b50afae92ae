/**
 * The page on which a buyer chooses where notifications go. After a sign-in, only the address that the identity provider has verified
 * can be chosen, so that the shop cannot be used to send e-mail to strangers. A local cluster has no sign-in, and takes any address.
 */

import { RailkvError } from '../../../../client/index.js';
import { isLanguage, LANGUAGES, LOCALES } from '../../../sales/texts/language.js';
import type { Buyer } from '../../gateway.js';
import { html } from '../../http/html.js';
import { field, notice, render, select } from '../parts/layout.js';
import type { Html, View } from '../view.js';

interface Settings {
  readonly email: string;
  readonly language: string;
}

export async function showContact(view: View): Promise<Response> {
  const buyer = await view.buyer();
  const { email = '', language = view.language } = await view.shop.sales.contact(buyer);
  return await contactPage(view, buyer, { email, language });
}

export async function saveContact(view: View): Promise<Response> {
  const { sales } = view.shop;
  const buyer = await view.buyer();
  const form = await view.form();
  const email = (form.get('email') ?? '').trim();
  const asked = form.get('language') ?? '';
  const language = isLanguage(asked) ? asked : view.language;
  const isAllowed = mayUseAddress(view, buyer, email);
  try {
    // An address that is not allowed here is ignored, and the stored address stays. A buyer can thus keep an address that was set
    // through the API or the CLI.
    await sales.updateContact(buyer, { language, ...(isAllowed && { email }) });
  } catch (error) {
    if (!(error instanceof RailkvError) || error.reason !== 'INVALID_REQUEST') throw error;
    return await contactPage(view, buyer, { email, language }, view.texts.invalidEmail);
  }
  return view.context.redirect(view.link('/contact', { saved: '1' }), 303);
}

export const takesAnyAddress = (view: View): boolean => view.signInUrl() === undefined;

export const mayUseAddress = (view: View, buyer: Buyer, email: string): boolean =>
  takesAnyAddress(view) || email === '' || email === buyer.email;

function contactPage(
  view: View,
  buyer: Buyer,
  { email, language }: Settings,
  error?: string,
): Response | Promise<Response> {
  const { texts } = view;
  const attributes = html`type="email" autocomplete="email" maxlength="254"`;
  const options = LANGUAGES.map((each) => [each, LOCALES[each].name] as const);
  const content = html`<div class="wrap narrow page stack">
<h1>${texts.contact}</h1>
${view.query.saved && notice('good', texts.saved)}
<form class="card stack" method="post" action="${view.link('/contact')}">
<p>${texts.contactIntro}</p>
${
  takesAnyAddress(view)
    ? html`<div>${field({ id: 'email', name: 'email', label: texts.email, value: email, attributes, error })}<p class="hint">${texts.emailHint}</p></div>`
    : addressChoice(view, buyer, email)
}
${select({ id: 'language', name: 'language', label: texts.emailLanguage, value: language, options })}
<div class="row actions"><button class="button primary">${texts.save}</button></div>
</form>
<p><a class="link" href="${view.link('/passengers')}">${texts.savedPassengers}</a></p>
</div>`;
  return render(view, { title: texts.contact, content, status: error ? 400 : 200 });
}

function addressChoice({ texts }: View, { email: verified }: Buyer, current: string): Html {
  const choices = [...new Set([verified ?? current, current, ''])].map(
    (address) =>
      html`<label class="choice"><input type="radio" name="email" value="${address}" ${address === current && 'checked'}>${address === '' ? texts.noEmail : texts.emailTo(address)}</label>`,
  );
  return html`<fieldset><legend class="label">${texts.email}</legend>${choices}</fieldset>
${verified === undefined && html`<p class="hint">${texts.noVerifiedEmail}</p>`}`;
}
