/** Parses hand-written YAML and validates it against a zod schema. Every error names its line and column. */
import { isMap, isScalar, LineCounter, parseDocument } from 'yaml';
import type { z } from 'zod';
import { describe } from '../env/describe.js';
import { FileError } from './file-error.js';

/**
 * @param path Used only in error messages.
 * @throws FileError with all syntax errors, or else all schema violations
 */
export function parseYaml<S extends z.ZodType>(text: string, path: string, schema: S): z.output<S> {
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines });
  const at = (offset: number): string => {
    const { line, col } = lines.linePos(offset);
    return `${path}:${line}:${col}`;
  };
  if (document.errors.length > 0)
    throw new FileError(document.errors.map((error) => `${at(error.pos[0])}: ${firstLine(error.message)}`));
  const parsed = schema.safeParse(plainValue(document, path));
  if (parsed.success) return parsed.data;
  throw new FileError(
    parsed.error.issues.flatMap((issue) =>
      namedPaths(issue).map(
        ({ path: where, what, message }) => `${at(offsetOf(document, where, what))}: ${message}`,
      ),
    ),
  );
}

/** @throws FileError if an alias is undefined, or if there are so many aliases that expanding them could exhaust memory */
function plainValue(document: ReturnType<typeof parseDocument>, path: string): unknown {
  try {
    return document.toJS();
  } catch (error) {
    throw new FileError([`${path}:1:1: ${describe(error)}`]);
  }
}

type Path = readonly PropertyKey[];

/** Converts a zod issue into messages with paths. Each unknown key gets its own message, so that it has its own position. */
function namedPaths(issue: z.core.$ZodIssue): { path: Path; what: 'key' | 'value'; message: string }[] {
  const within = issue.path.length === 0 ? 'the file' : issue.path.join('.');
  if (issue.code === 'unrecognized_keys')
    return issue.keys.map((key) => ({
      path: [...issue.path, key],
      what: 'key' as const,
      message: `unknown key "${key}" in ${within}`,
    }));
  const isOther = issue.path.length === 0 && issue.code === 'invalid_type';
  const message = isOther ? 'is not a YAML mapping: it is empty, or it is the wrong file' : issue.message;
  return [{ path: issue.path, what: 'value', message: `${within}: ${message}` }];
}

/** Returns the offset of the key or value at `path`. If that does not exist, it returns the offset of the nearest ancestor. */
function offsetOf(document: ReturnType<typeof parseDocument>, path: Path, what: 'key' | 'value'): number {
  const parent: unknown = document.getIn(path.slice(0, -1), true);
  if (what === 'key' && isMap(parent)) {
    const key = parent.items
      .map((item) => item.key)
      .find((item) => isScalar(item) && item.value === path.at(-1));
    if (hasRange(key)) return key.range[0];
  }
  for (let length = path.length; length > 0; length -= 1) {
    const node: unknown = document.getIn(path.slice(0, length), true);
    if (hasRange(node)) return node.range[0];
  }
  return 0;
}

function hasRange(node: unknown): node is { range: [number, number, number] } {
  return typeof node === 'object' && node !== null && 'range' in node && Array.isArray(node.range);
}

const firstLine = (text: string): string => text.split('\n')[0] ?? text;
