/**
 * Parses the text of one message template. Besides `{train}`, it accepts syntax from other template tools where the meaning is
 * unambiguous: `{{train}}`, `${train}`, full-width braces and a `Subject:` label. Anything else that looks like a field, a header
 * or markup is rejected, because buyers would receive it literally.
 */
import { DIAGNOSTICS_MAX } from '../../../text/file-error.js';
import { FIELDS, type FieldName, isField } from './fields.js';

/** Literal text, or a field to fill in. */
export type Part = string | { readonly field: FieldName };

export interface ParsedTemplate {
  /** The subject, and then the lines of the body. */
  readonly lines: readonly (readonly Part[])[];
  /** One `path:line: cause` for each problem. */
  readonly diagnostics: readonly string[];
}

const NAMES = Object.keys(FIELDS);
const FIELD = /(\$?[{｛]{2}[^{}｛｝]*[}｝]{2}|\$?[{｛][^{}｛｝]*[}｝])/;
const NAME = `(?:${NAMES.join('|')})`;
/** A field's name in the syntax of another tool, such as `%train%`, `$train`, `[train]` or `«train»`. */
const FOREIGN_FIELD = new RegExp(
  `%${NAME}%|%\\(${NAME}\\)s?|\\$\\(?${NAME}\\b\\)?|\\*\\|${NAME}\\|\\*|[\\[<«【]${NAME}[\\]>»】]`,
  'i',
);
const HTML = /<\/?(?:!doctype|html|body|p|br|div|span|table|a|b|i|strong|h\d)(?:\s[^<>]*|\/)?>/i;
/**
 * Matches an e-mail header line. A line such as `From: {from}` is ordinary text, so an address header matches only if it contains
 * `@`.
 */
const HEADER = /^(?:from|to|cc|bcc|reply-to)(?=:.*@)|^(?:content-[a-z-]+|mime-version)(?=:)/i;
const SUBJECT_LABEL = /^\s*(?:subject|(?:邮件)?(?:主题|标题)|主題|標題|主旨)\s*[:：]\s*/i;
const NOT_TEXT = /(?!\t)[\p{Cc}\ufffd]/u;

export function parseTemplate(path: string, text: string): ParsedTemplate {
  const all = text
    .replaceAll('\ufeff', '')
    .replace(/(?<!\p{Cc})\p{Cc}+$/u, '') // Some programs end a file with NUL or Ctrl-Z.
    .split(/(?<!\r)\r*\n|[\r\v\u0085\u2028\u2029]/);
  const refused = (at: number, cause: string) => ({
    lines: [],
    diagnostics: [`${path}:${at + 1}: ${cause}`],
  });
  const first = all.findIndex((line) => line.trim() !== '');
  if (first === -1) return refused(0, 'the file is empty: its first line must be the subject');
  if (text.startsWith('{\\rtf'))
    return refused(0, 'the file is rich text (RTF): save it as plain text in UTF-8');
  const garbled = all.findIndex((line) => NOT_TEXT.test(line));
  if (garbled !== -1)
    return refused(
      garbled,
      'the line has a control character or a garbled one: save it as plain text in UTF-8',
    );

  const diagnostics: string[] = [];
  let isHead = true;
  const lines = all.slice(first).map((written, at) => {
    const report = (cause: string): void => {
      if (diagnostics.length < DIAGNOSTICS_MAX) diagnostics.push(`${path}:${first + at + 1}: ${cause}`);
    };
    const line = (at === 0 ? written.replace(SUBJECT_LABEL, '') : written).trimEnd();
    if (at === 0 && line === '') report('the subject is empty: write it on this line');
    isHead &&= line !== '';
    const [header] = (isHead && (HEADER.exec(line) ?? (at > 0 ? SUBJECT_LABEL.exec(line) : null))) || [];
    if (header !== undefined)
      report(
        `"${header.trim()}" looks like a header: a template has only the subject on its first line, and then the text`,
      );
    return partsOf(line, report);
  });
  return { lines, diagnostics };
}

function partsOf(line: string, report: (cause: string) => void): readonly Part[] {
  return line.split(FIELD).map((piece, at): Part => {
    if (at % 2 === 0) {
      const cause = literalProblem(piece);
      if (cause !== undefined) report(cause);
      return piece;
    }
    const field = piece
      .normalize('NFKC')
      .replace(/^\$?\{+|\}+$/g, '')
      .trim()
      .toLowerCase();
    if (isField(field)) return { field };
    report(`there is no field ${piece}: use one of ${NAMES.map((name) => `{${name}}`).join(' ')}`);
    return piece;
  });
}

function literalProblem(text: string): string | undefined {
  const brace = text.split(/\s+/).find((word) => /[{}｛｝]/.test(word));
  if (brace !== undefined) return `"${brace}" has a brace without its pair: write a field as {train}`;
  const [foreign] = FOREIGN_FIELD.exec(text) ?? [];
  if (foreign !== undefined)
    return `${foreign} is not filled in: write it as {${new RegExp(NAME, 'i').exec(foreign)?.[0].toLowerCase()}}`;
  const [tag] = HTML.exec(text) ?? [];
  return tag && `${tag} is HTML, but e-mails are sent as plain text: remove the markup`;
}
