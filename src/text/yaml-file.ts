/** Parses hand-written YAML and validates it against a zod schema. Every error names its line and column. */
import { type Document, type ErrorCode, isMap, isScalar, isSeq, visit } from 'yaml';
import { z } from 'zod';
import { describe } from '../env/describe.js';
import { FileError } from './file-error.js';
import { YamlSource } from './yaml-source.js';

/** Messages for the syntax errors that are common in hand-written files. The parser's own messages do not say what to change. */
const SYNTAX_MESSAGES: Partial<Record<ErrorCode, string>> = {
  DUPLICATE_KEY: 'this key is given twice, and keys must be unique: remove one of the two',
  TAB_AS_INDENT: 'the line is indented with a tab: indent it with spaces',
  MULTIPLE_DOCS: 'a second YAML document begins here: remove the line with ---',
};

/**
 * @param path Used only in error messages.
 * @param textKeys The keys whose values, or lists of values, are text even if they look like numbers.
 * @throws FileError with all syntax errors, or else all schema violations
 */
export function parseYaml<S extends z.ZodType>(
  text: string,
  path: string,
  schema: S,
  textKeys: readonly string[] = [],
): z.output<S> {
  const source = new YamlSource(text);
  const { document } = source;
  const at = (offset: number): string => {
    const { line, column } = source.positionAt(offset);
    return `${path}:${line}:${column}`;
  };
  const fence = document.errors.length > 0 ? text.search(/^```/m) : -1;
  if (fence >= 0)
    throw new FileError([`${at(fence)}: a Markdown code fence is not YAML: remove the lines with \`\`\``]);
  if (document.errors.length > 0)
    throw new FileError(
      document.errors.map(
        (error) => `${at(error.pos[0])}: ${SYNTAX_MESSAGES[error.code] ?? firstLine(error.message)}`,
      ),
    );
  keepAsText(document, textKeys);
  const parsed = schema.safeParse(plainValue(document, path), { error: defaultMessage });
  if (parsed.success) return parsed.data;
  throw new FileError(
    parsed.error.issues.flatMap((issue) =>
      namedPaths(issue, document).map(
        ({ path: where, what, message }) => `${at(source.offsetOf(where, what) ?? 0)}: ${message}`,
      ),
    ),
  );
}

/** Restores the spelling of the values of these keys, because YAML reads 007 as 7, and 1E3 as 1000. */
function keepAsText(document: Document, keys: readonly string[]): void {
  visit(document, {
    Pair(_, { key, value }) {
      if (!isScalar(key) || !keys.some((each) => each === key.value)) return;
      for (const item of isSeq(value) ? value.items : [value])
        if (isScalar(item) && ['number', 'boolean'].includes(typeof item.value)) item.value = item.source;
    },
  });
}

/** @throws FileError if an alias is undefined, or if there are so many aliases that expanding them could exhaust memory */
function plainValue(document: Document, path: string): unknown {
  try {
    return document.toJS();
  } catch (error) {
    throw new FileError([`${path}:1:1: ${describe(error)}`]);
  }
}

type Path = readonly PropertyKey[];

/** The messages for faults that the schema does not word itself. For unknown keys, the message is the list of valid keys. */
function defaultMessage(issue: z.core.$ZodRawIssue): string | undefined {
  const keys = issue.inst instanceof z.ZodObject ? Object.keys(issue.inst.shape).join(', ') : undefined;
  if (keys === undefined) return undefined;
  if (issue.code === 'unrecognized_keys') return `the valid keys are ${keys}`;
  return `must be a mapping such as { key: value }, with the keys ${keys}`;
}

/** Returns a hint if wrong punctuation, such as a full-width colon or `key:value`, made YAML read a text as a single key or value. */
function punctuationHint(text: string): string | undefined {
  if (/[：，｛｝]/.test(text)) return 'replace the full-width punctuation, as in { key: value, key: value }';
  return /^[A-Za-z]+(:\S| ?=)/.test(text)
    ? 'write a colon and a space after the key, as in key: value'
    : undefined;
}

/** Converts a zod issue into messages with paths. Each unknown key gets its own message, so that it has its own position. */
function namedPaths(
  issue: z.core.$ZodIssue,
  document: Document,
): { path: Path; what: 'key' | 'value'; message: string }[] {
  const { path } = issue;
  const within = path.length === 0 ? 'the file' : path.join('.');
  if (issue.code === 'unrecognized_keys')
    return issue.keys.map((key) => {
      const hint = /^\d+ ?%?$/.test(key)
        ? 'a comma separates keys, so write a decimal number with a point, such as 7.5'
        : (punctuationHint(key) ?? issue.message);
      return { path: [...path, key], what: 'key', message: `unknown key "${key}" in ${within}: ${hint}` };
    });
  const parent: unknown = document.getIn(path.slice(0, -1), true);
  const value: unknown = document.getIn(path);
  let { message } = issue;
  if (path.length === 0 && issue.code === 'invalid_type')
    message = 'is not a YAML mapping: it is empty, or it is the wrong file';
  else if (issue.code !== 'custom' && path.length > 0 && isMap(parent) && !document.hasIn(path))
    message = 'is missing: add this key';
  if (issue.code === 'invalid_type' && typeof value === 'string') message = punctuationHint(value) ?? message;
  return [{ path, what: 'value', message: `${within}: ${message}` }];
}

const firstLine = (text: string): string => text.split('\n')[0] ?? text;
