/**
 * Validates and renders message templates. There is one file per language and message kind, such as `en/sold.txt`, which a
 * railway can replace. The first line is the subject. Fields such as `{train}` are filled in, and an unknown field is rejected at
 * start-up.
 */
import { FileError } from '../../text/file-error.js';
import { LANGUAGES, type Language } from '../contacts.js';
import { FIELDS, type FieldName, isField } from './fields.js';
import { MESSAGE_KINDS, type Message, type MessageKind } from './message.js';

export interface TemplateFile {
  /** The path to show in error messages. */
  readonly path: string;
  /** The language and message kind, such as `en/sold.txt`. */
  readonly name: string;
  readonly text: string;
}

export interface RenderedMessage {
  readonly subject: string;
  readonly text: string;
}

const IN_BRACES = /\{([^{}\n]*)\}/g;

export class Templates {
  readonly #texts = new Map<string, string>();

  /**
   * @param files If several files have the same name, the last one wins.
   * @throws FileError that lists every problem, including templates that are missing for a language.
   */
  constructor(files: readonly TemplateFile[]) {
    const complaints = files.flatMap((file) => complaintsOf(file));
    for (const { name, text } of files)
      this.#texts.set(name, text.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n'));
    const missing = NAMES.filter((name) => !this.#texts.has(name));
    if (missing.length > 0) complaints.push(`missing message templates: ${missing.join(', ')}`);
    if (complaints.length > 0) throw new FileError(complaints);
  }

  render(message: Message, language: Language): RenderedMessage {
    const lines = (this.#texts.get(nameOf(language, message.kind)) ?? '').split('\n').flatMap((line, at) => {
      const values = [...line.matchAll(IN_BRACES)].map(([, name]) =>
        FIELDS[name as FieldName](message, language),
      );
      const isEmpty = at > 0 && values.length > 0 && values.every((value) => value === '');
      return isEmpty ? [] : [line.replace(IN_BRACES, () => values.shift() ?? '')];
    });
    const [subject = '', ...text] = lines;
    return { subject: subject.trim(), text: `${text.join('\n').trim()}\n` };
  }
}

const nameOf = (language: Language, kind: MessageKind): string =>
  `${language}/${kind.replaceAll(' ', '-')}.txt`;
const NAMES: readonly string[] = LANGUAGES.flatMap((language) =>
  MESSAGE_KINDS.map((kind) => nameOf(language, kind)),
);

function complaintsOf({ path, name, text }: TemplateFile): readonly string[] {
  if (!NAMES.includes(name))
    return [`${path}: there is no such message: use one of the names ${NAMES.join(', ')}`];
  if (text.trim() === '') return [`${path}:1: the file is empty: its first line must be the subject`];
  return text.split(/\r\n?|\n/).flatMap((line, at) =>
    [...line.matchAll(IN_BRACES)]
      .filter(([, field = '']) => !isField(field))
      .map(
        ([field]) =>
          `${path}:${at + 1}: there is no field ${field}: use one of ${Object.keys(FIELDS)
            .map((known) => `{${known}}`)
            .join(' ')}`,
      ),
  );
}
