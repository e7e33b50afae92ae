/** Parses YAML text within the limits of files, and finds the line and column of its keys and values for error messages. */
import type * as Yaml from 'yaml';
import { describe } from '../env/describe.js';
import { DIAGNOSTICS_MAX, FileError } from './file-error.js';
import { FILE_LIMITS, type FileLimit, statedLimit } from './file-limits.js';
import { onDemand } from './on-demand.js';
import { readTextFile } from './text-file.js';

const yaml = onDemand<typeof Yaml>('yaml');

/** Lines and columns are numbered from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export interface YamlFault {
  readonly offset: number;
  readonly message: string;
}

/** A fault that ends the parsing. */
class Refusal extends Error {
  constructor(
    readonly offset: number,
    message: string,
  ) {
    super(message);
  }
}

function checkLimit(count: number, limit: FileLimit, offset: number, next: string): void {
  if (count > limit.max) throw new Refusal(offset, `${statedLimit(limit)}: ${next}`);
}

const TOO_DEEP = 'check the brackets and the indentation';

export class YamlSource {
  /** It is empty or incomplete if there are faults. */
  readonly document: Yaml.Document;
  /** The first syntax errors and exceeded limits. If there is none, `document.toJS` needs no limit of its own. */
  readonly faults: readonly YamlFault[];
  readonly #lines = new (yaml().LineCounter)();

  constructor(text: string, options: Pick<Yaml.SchemaOptions, 'merge'> = {}) {
    const { Composer, Document } = yaml();
    // The library's check for duplicate keys compares every pair, so `TreeCheck` makes it.
    const composer = new Composer({ ...options, uniqueKeys: false, logLevel: 'error' });
    const faults: YamlFault[] = [];
    this.document = new Document();
    try {
      const [first, second] = composer.compose(this.#tokens(text), true, text.length);
      this.document = first ?? this.document;
      for (const { pos, code, message } of this.document.errors.slice(0, DIAGNOSTICS_MAX))
        faults.push({
          offset: pos[0],
          message:
            code === 'TAB_AS_INDENT' ? 'the line is indented with a tab: indent it with spaces' : message,
        });
      if (second !== undefined)
        faults.push({
          offset: second.range[0],
          message: 'a second YAML document begins here: remove the line with ---',
        });
      if (faults.length === 0) new TreeCheck(faults).visit(this.document.contents, 0);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      faults.push(error);
    }
    const fence = faults.length > 0 ? text.search(/^```/m) : -1;
    const isFenced = [
      { offset: fence, message: 'a Markdown code fence is not YAML: remove the lines with ```' },
    ];
    this.faults = fence >= 0 ? isFenced : faults.slice(0, DIAGNOSTICS_MAX);
  }

  /** Checks the nesting and the size while it parses, because the composer is recursive and its nodes are large. */
  *#tokens(text: string): Generator<Yaml.CST.Token> {
    const { CST, Lexer, Parser } = yaml();
    const parser = new Parser(this.#lines.addNewLine);
    this.#lines.addNewLine(0);
    let scalars = 0;
    for (const lexeme of new Lexer().lex(text)) {
      yield* parser.next(lexeme);
      // The stack also holds the document and the current scalar.
      checkLimit(parser.stack.length - 2, FILE_LIMITS.yamlDepth, parser.offset, TOO_DEEP);
      if (lexeme === CST.SCALAR) checkLimit(++scalars, FILE_LIMITS.yamlValues, parser.offset, 'shorten it');
    }
    yield* parser.end();
  }

  /** Returns the content as plain JavaScript values. @throws the result of `errorOf` if the text has faults */
  plainValue(errorOf: (faults: readonly YamlFault[]) => Error): unknown {
    if (this.faults.length > 0) throw errorOf(this.faults);
    try {
      return this.document.toJS({ maxAliasCount: -1 });
    } catch (error) {
      // Only a merge key or a tag with a value of the wrong kind fails here.
      throw errorOf([{ offset: 0, message: describe(error) }]);
    }
  }

  /** Returns an error with a line of the form `file:line:column: message` for each fault. */
  fileError(path: string, faults: readonly YamlFault[]): FileError {
    return new FileError(
      faults.map(({ offset, message }) => {
        const { line, column } = this.positionAt(offset);
        return `${path}:${line}:${column}: ${message}`;
      }),
    );
  }

  positionAt(offset: number): Position {
    const { line, col } = this.#lines.linePos(offset);
    return { line, column: col };
  }

  /** Returns the offset of the key or value at `path`, or else of its nearest ancestor. It is undefined if only the root exists. */
  offsetOf(path: readonly PropertyKey[], part: 'key' | 'value'): number | undefined {
    if (path.length === 0) return undefined;
    const node = part === 'key' ? this.#keyAt(path) : this.document.getIn(path, true);
    return yaml().isNode(node) && node.range ? node.range[0] : this.offsetOf(path.slice(0, -1), 'value');
  }

  #keyAt(path: readonly PropertyKey[]): unknown {
    const { isMap, isScalar } = yaml();
    const parent = this.document.getIn(path.slice(0, -1), true);
    if (!isMap(parent)) return this.document.getIn(path, true);
    return parent.items.find(({ key }) => isScalar(key) && String(key.value) === String(path.at(-1)))?.key;
  }
}

/** Finds duplicate keys and undefined aliases, and checks the limits as if the aliases were expanded. */
class TreeCheck {
  /** The size of each anchored value. It is undefined while the visit is inside that value. */
  readonly #anchors = new Map<string, { values: number; height: number } | undefined>();
  #aliases = 0;
  #values = 0;

  constructor(private readonly faults: YamlFault[]) {}

  /** @returns the levels of nesting within the node @throws Refusal */
  visit(node: unknown, depth: number): number {
    const { isAlias, isCollection, isNode, isPair } = yaml();
    if (isPair(node)) return Math.max(this.visit(node.key, depth), this.visit(node.value, depth));
    if (!isNode(node)) return 0;
    const offset = node.range?.[0] ?? 0;
    const before = this.#values;
    let height = 0;
    if (isAlias(node) || node.anchor !== undefined)
      checkLimit(++this.#aliases, FILE_LIMITS.yamlAliases, offset, 'use fewer');
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, undefined);
    if (isAlias(node)) height = this.#expand(node.source, offset);
    else this.#values += 1;
    if (isCollection(node)) {
      this.#checkKeys(node.items);
      height = 1;
      for (const item of node.items) height = Math.max(height, 1 + this.visit(item, depth + 1));
    }
    checkLimit(depth + height, FILE_LIMITS.yamlDepth, offset, TOO_DEEP);
    checkLimit(this.#values, FILE_LIMITS.yamlValues, offset, 'shorten it');
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, { values: this.#values - before, height });
    return height;
  }

  #expand(name: string, offset: number): number {
    const size = this.#anchors.get(name);
    if (size === undefined) {
      const message = this.#anchors.has(name)
        ? `the alias *${name} is inside the value that it refers to: write the value out`
        : `*${name} is read as an alias, but no anchor &${name} precedes it: if it is text, put it in quotes, as in '*${name}'`;
      this.faults.push({ offset, message });
    }
    this.#values += size?.values ?? 1;
    return size?.height ?? 0;
  }

  #checkKeys(items: readonly unknown[]): void {
    const { isPair, isScalar } = yaml();
    const keys = new Set<unknown>();
    for (const item of items) {
      if (!isPair(item) || !isScalar(item.key)) continue;
      const message = 'this key is given twice, and keys must be unique: remove one of the two';
      if (keys.has(item.key.value)) this.faults.push({ offset: item.key.range?.[0] ?? 0, message });
      keys.add(item.key.value);
    }
  }
}

/** Returns the content of a YAML file without validating it. @throws FileError, TextFileError */
export function readYamlFile(path: string, options: Pick<Yaml.SchemaOptions, 'merge'> = {}): unknown {
  const source = new YamlSource(readTextFile(path), options);
  return source.plainValue((faults) => source.fileError(path, faults));
}
