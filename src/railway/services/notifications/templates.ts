/**
 * Validates and renders message templates. There is one file per language and message kind, such as `en/sold.txt`, which a
 * railway can replace. The first line is the subject. Fields such as `{train}` are filled in.
 */

import { CHARGEBACK_REASON } from '../../../rules/orders/order-links.js';
import { escapeControls } from '../../../text/escape.js';
import { FileError } from '../../../text/file-error.js';
import { escapeAndIsolate } from '../../../text/isolate.js';
import { LANGUAGES, type Language } from '../contacts.js';
import { FIELDS, type FieldName, lossFields } from './fields.js';
import { type AnyMessage, MESSAGE_KINDS } from './message.js';
import { type ParsedTemplate, parseTemplate } from './template-text.js';
import { upToDate } from './up-to-date.js';

export interface TemplateFile {
  /** The path to show in error messages. */
  readonly path: string;
  /** One of `TEMPLATE_NAMES`. */
  readonly name: string;
  readonly text: string;
}

export interface RenderedMessage {
  readonly subject: string;
  readonly text: string;
}

/** The templates that replace that of a message's kind in a special case. */
const VARIANTS = ['choice withdrawn', 'charged back'] as const;
type TemplateKind = AnyMessage['kind'] | (typeof VARIANTS)[number];

function templateKindOf(message: AnyMessage): TemplateKind {
  if (message.kind === 'withdrawn' && message.remainingChoices) return 'choice withdrawn';
  return message.kind === 'refunded' && message.change.reason === CHARGEBACK_REASON
    ? 'charged back'
    : message.kind;
}

const templateName = (language: Language, kind: TemplateKind): string =>
  `${language}/${kind.replaceAll(' ', '-')}.txt`;

/** The language and message kind of every template, such as `en/sold.txt`. */
export const TEMPLATE_NAMES: readonly string[] = LANGUAGES.flatMap((language) =>
  [...MESSAGE_KINDS, 'lost' as const, ...VARIANTS].map((kind) => templateName(language, kind)),
);

/** These fields are not isolated, because readers copy them and templates put them into links. */
const IDENTIFIERS: readonly FieldName[] = ['buyer', 'printed_reference', 'reference'];

export class Templates {
  readonly #lines = new Map<string, ParsedTemplate['lines']>();

  /**
   * @param files If several files have the same name, the last one wins.
   * @throws FileError that lists every problem, including templates that are missing for a language.
   */
  constructor(files: readonly TemplateFile[]) {
    const diagnostics: string[] = [];
    for (const { path, name, text } of files) {
      const parsed = parseTemplate(path, text);
      diagnostics.push(...parsed.diagnostics);
      this.#lines.set(name, parsed.lines);
    }
    const missing = TEMPLATE_NAMES.filter((name) => !this.#lines.has(name));
    if (missing.length > 0) diagnostics.push(`missing message templates: ${missing.join(', ')}`);
    if (diagnostics.length > 0) throw new FileError(diagnostics);
  }

  /** Control characters in the values are escaped, because a passenger id could otherwise break a line or reverse its text. */
  render(original: AnyMessage, language: Language): RenderedMessage {
    const message = original.kind === 'lost' ? original : upToDate(original);
    const textOf = (field: FieldName): string =>
      message.kind === 'lost' ? (lossFields(message)[field] ?? '') : FIELDS[field](message, language);
    const kind = templateKindOf(message);
    const lines = (this.#lines.get(templateName(language, kind)) ?? []).flatMap((parts, at) => {
      const texts = parts.map((part) => {
        if (typeof part === 'string') return part;
        return (IDENTIFIERS.includes(part.field) ? escapeControls : escapeAndIsolate)(textOf(part.field));
      });
      const values = texts.filter((_, index) => typeof parts[index] !== 'string');
      const isEmpty = at > 0 && values.length > 0 && values.every((value) => value === '');
      return isEmpty ? [] : [texts.join('')];
    });
    const [subject = '', ...text] = lines;
    return { subject: subject.trim() || textOf('reference'), text: `${text.join('\n').trim()}\n` };
  }
}
