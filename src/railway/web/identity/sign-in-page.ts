/** The frame of the few pages that belong to signing in: the token form, and the reasons why a sign-in failed. */
import { html } from 'hono/html';
import { DEFAULT_BRAND } from '../../sales/brand.js';
import type { Language } from '../../sales/texts/language.js';
import type { Gateway } from '../gateway.js';
import { logoUrlOf } from '../http/brand-assets.js';

type Markup = ReturnType<typeof html>;

export function signInPage(gateway: Gateway, language: Language, title: string, content: Markup): Markup {
  const { basePath, brand = DEFAULT_BRAND } = gateway;
  return html`<!doctype html>
<html lang="${language}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · ${brand.name[language]}</title>
<link rel="icon" href="${logoUrlOf(gateway)}">
<link rel="stylesheet" href="${basePath}/assets/sign-in.css">
${brand.colors && html`<link rel="stylesheet" href="${basePath}/assets/brand.css">`}
</head>
<body>
<header><img src="${logoUrlOf(gateway)}" alt="" height="28" class="${brand.logo && 'logo'}">${brand.name[language]}</header>
<main><h1>${title}</h1>${content}</main>
</body>
</html>`;
}
