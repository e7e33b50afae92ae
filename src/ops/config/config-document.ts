/** The YAML text of a cluster file. It validates values against a schema, and reports each error with its line and column. */
import type { z } from 'zod';
import { DIAGNOSTICS_MAX } from '../../text/file-error.js';
import { type YamlFault, YamlSource } from '../../text/yaml-source.js';
import { ConfigError, type Diagnostic } from './config-error.js';

export type Path = readonly (string | number)[];

export interface Finding {
  readonly path: Path;
  readonly message: string;
  /** Which part of the entry is wrong. The default is the value. */
  readonly at?: 'key' | 'value';
}

export class ConfigDocument {
  /** The content of the file as plain JavaScript values. */
  readonly data: unknown;
  readonly #source: YamlSource;

  /** @throws ConfigError If the text is empty or is not valid YAML. */
  constructor(
    text: string,
    readonly file: string,
  ) {
    this.#source = new YamlSource(text);
    const { document } = this.#source;
    const syntaxError = (faults: readonly YamlFault[]): ConfigError =>
      new ConfigError(
        faults.map(({ offset, message }) => ({
          file,
          ...this.#source.positionAt(offset),
          path: '',
          message: `is not valid YAML: ${message}`,
        })),
      );
    this.data = this.#source.plainValue(syntaxError);
    const warnings = document.warnings.slice(0, DIAGNOSTICS_MAX);
    if (warnings.length > 0)
      throw syntaxError(warnings.map(({ pos, message }) => ({ offset: pos[0], message })));
    if (document.contents === null)
      throw new ConfigError([
        { file, line: 1, column: 1, path: '', message: 'the file is empty: see docs/configuration.md' },
      ]);
  }

  has(path: Path): boolean {
    return this.#source.document.hasIn(path);
  }

  /** @throws ConfigError If `data`, which has the structure of this file, does not match the schema. */
  parse<Schema extends z.ZodType>(schema: Schema, data: unknown): z.output<Schema> {
    const parsed = schema.safeParse(data);
    if (parsed.success) return parsed.data;
    throw this.#errorOf(
      parsed.error.issues
        .flatMap(findings)
        .slice(0, DIAGNOSTICS_MAX)
        .map((finding) => {
          const missing = finding.path.length > 0 && !this.has(finding.path);
          const next = finding.message.startsWith('Invalid') ? 'add this key' : `it ${finding.message}`;
          return missing ? { ...finding, message: `is missing: ${next}` } : finding;
        }),
    );
  }

  /** @throws ConfigError With all findings in file order, if there are any. */
  refuse(found: readonly Finding[]): void {
    if (found.length > 0) throw this.#errorOf(found);
  }

  #errorOf(found: readonly Finding[]): ConfigError {
    const root = this.#source.document.contents?.range?.[0] ?? 0;
    const all = found.slice(0, DIAGNOSTICS_MAX).map(({ path, message, at = 'value' }): Diagnostic => {
      const { line, column } = this.#source.positionAt(this.#source.offsetOf(path, at) ?? root);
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
