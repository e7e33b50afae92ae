/** Parses YAML text, and finds the line and column of its keys and values for error messages. */
import { type Document, isMap, isNode, isScalar, LineCounter, type ParseOptions, parseDocument } from 'yaml';

/** Lines and columns are numbered from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export class YamlSource {
  readonly document: Document.Parsed;
  readonly #lines = new LineCounter();

  constructor(text: string, options: Pick<ParseOptions, 'prettyErrors'> = {}) {
    this.document = parseDocument(text, { ...options, lineCounter: this.#lines });
  }

  positionAt(offset: number): Position {
    const { line, col } = this.#lines.linePos(offset);
    return { line, column: col };
  }

  /** Returns the offset of the key or value at `path`, or else of its nearest ancestor. It is undefined if only the root exists. */
  offsetOf(path: readonly PropertyKey[], part: 'key' | 'value'): number | undefined {
    if (path.length === 0) return undefined;
    const node = part === 'key' ? this.#keyAt(path) : this.document.getIn(path, true);
    return isNode(node) && node.range ? node.range[0] : this.offsetOf(path.slice(0, -1), 'value');
  }

  #keyAt(path: readonly PropertyKey[]): unknown {
    const parent = this.document.getIn(path.slice(0, -1), true);
    if (!isMap(parent)) return this.document.getIn(path, true);
    return parent.items.find(({ key }) => isScalar(key) && String(key.value) === String(path.at(-1)))?.key;
  }
}
