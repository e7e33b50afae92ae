/**
 * The template tag for the pages of the shop and the staff site, which escapes every string that is put into it. A list of trains calls it
 * hundreds of times. It replaces the tag of hono, which allocates several arrays and a `String` object in each call to support promises.
 */

import type { html as honoHtml } from 'hono/html';

/** Markup that needs no escaping. */
export class Html {
  constructor(readonly markup: string) {}

  toString(): string {
    return this.markup;
  }
}

/** A boolean, null and undefined render as nothing, so that `${isShown && html`...`}` works. */
export type Content = Html | string | number | boolean | null | undefined | readonly Content[];

export function html(literals: TemplateStringsArray, ...values: readonly Content[]): Html {
  let markup = literals[0]!;
  for (let at = 0; at < values.length; at += 1) markup += markupOf(values[at]) + literals[at + 1]!;
  return new Html(markup);
}

/** Converts markup that is shared with e-mails and ticket files, which use the tag of hono. It must not contain a promise. */
export const embed = (markup: ReturnType<typeof honoHtml>): Html => new Html(String(markup));

const SPECIAL = /[&<>"']/;
const EVERY_SPECIAL = new RegExp(SPECIAL, 'g');
const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

function markupOf(value: Content): string {
  if (typeof value === 'string')
    return SPECIAL.test(value) ? value.replace(EVERY_SPECIAL, (special) => ENTITIES[special]!) : value;
  if (typeof value === 'number') return String(value);
  if (typeof value !== 'object' || value === null) return '';
  if (value instanceof Html) return value.markup;
  let markup = '';
  for (const each of value) markup += markupOf(each);
  return markup;
}

const scratch = Buffer.allocUnsafeSlow(256 * 1_024);
/** The most bytes that UTF-8 needs for one code unit of a string. */
const UNIT_BYTES_MAX = 3;

/** Encodes markup as UTF-8 in one pass. Node.js would read a response's string three times: twice to measure it, and once to encode it. */
export function bytesOf({ markup }: Html): Buffer<ArrayBuffer> {
  if (UNIT_BYTES_MAX * markup.length > scratch.length) return Buffer.from(markup);
  return Buffer.from(scratch.subarray(0, scratch.write(markup)));
}
