/** The YAML text of a cluster file. It validates values against a schema, and reports each error with its line and column. */
import {
  type Document,
  isCollection,
  isMap,
  isScalar,
  LineCounter,
  type ParsedNode,
  parseDocument,
} from 'yaml';
import type { z } from 'zod';
import { type Complaint, ConfigError } from './config-error.js';

export type Path = readonly (string | number)[];

export interface Finding {
  readonly path: Path;
  readonly message: string;
  /** Which part of the entry is wrong. The default is the value. */
  readonly at?: 'key' | 'value';
}

/** Finds the line and column of a path's key or value in the text. */
type Locate = (path: Path, what: 'key' | 'value') => { line: number; column: number };

export class ConfigDocument {
  /** The content of the file as plain JavaScript values. */
  readonly data: unknown;
  readonly #document: Document.Parsed;
  readonly #locate: Locate;

  /** @throws ConfigError If the text is empty or is not valid YAML. */
  constructor(
    text: string,
    readonly file: string,
  ) {
    const lines = new LineCounter();
    const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
    const syntax = [...document.errors, ...document.warnings].map((problem): Complaint => {
      const { line, col } = lines.linePos(problem.pos[0]);
      return { file, line, column: col, path: '', message: `is not valid YAML: ${problem.message}` };
    });
    if (syntax.length > 0) throw new ConfigError(syntax);
    if (document.contents === null)
      throw new ConfigError([
        { file, line: 1, column: 1, path: '', message: 'the file is empty: see docs/configuration.md' },
      ]);
    this.#document = document;
    this.#locate = locator(document.contents, lines);
    this.data = document.toJS();
  }

  has(path: Path): boolean {
    return this.#document.hasIn(path);
  }

  /** @throws ConfigError If `data`, which has the structure of this file, does not match the schema. */
  parse<Schema extends z.ZodType>(schema: Schema, data: unknown): z.output<Schema> {
    const parsed = schema.safeParse(data);
    if (parsed.success) return parsed.data;
    throw this.#errorOf(
      parsed.error.issues.flatMap(findings).map((finding) => {
        const missing = finding.path.length > 0 && !this.has(finding.path);
        return missing ? { ...finding, message: `is missing: it ${finding.message}` } : finding;
      }),
    );
  }

  /** @throws ConfigError With all findings in file order, if there are any. */
  refuse(found: readonly Finding[]): void {
    if (found.length > 0) throw this.#errorOf(found);
  }

  #errorOf(found: readonly Finding[]): ConfigError {
    const all = found.map(({ path, message, at = 'value' }): Complaint => {
      const { line, column } = this.#locate(path, at);
      return { file: this.file, line, column, path: path.join('.'), message };
    });
    all.sort((a, b) => a.line - b.line || a.column - b.column);
    return new ConfigError(all);
  }
}

function findings(issue: z.core.$ZodIssue): Finding[] {
  const path = issue.path.filter((part) => typeof part !== 'symbol');
  if (issue.code !== 'unrecognized_keys') return [{ path, message: issue.message, at: 'value' }];
  return issue.keys.map((key) => ({
    path: [...path, key],
    message: 'is not a key that railkv knows: correct or remove it (docs/configuration.md lists them all)',
    at: 'key',
  }));
}

/** A path that is missing from the file is reported at its nearest existing parent. */
function locator(root: ParsedNode | null, lines: LineCounter): Locate {
  return (path, what) => {
    let node: unknown = root;
    let offset = root?.range[0] ?? 0;
    for (const [depth, part] of path.entries()) {
      if (!isCollection(node)) break;
      if (what === 'key' && depth === path.length - 1 && isMap(node)) {
        const key = node.items.find(
          (item) => isScalar(item.key) && String(item.key.value) === String(part),
        )?.key;
        offset = isScalar(key) ? (key.range?.[0] ?? offset) : offset;
        break;
      }
      node = node.get(part, true);
      const range = (node as ParsedNode | undefined)?.range;
      if (!range) break;
      offset = range[0];
    }
    const { line, col } = lines.linePos(offset);
    return { line, column: col };
  };
}
