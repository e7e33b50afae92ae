/**
 * Finds the results that a change voids. A change to the product voids all of them, a change to the source of a test voids those of
 * the jobs that use it, and a change to a document those of the jobs that read it.
 *
 * A source uses each script whose path it has as a string, relative to itself or to the root. That covers its imports and the
 * programs that it starts. Other files in test/, such as recordings, count as product, because no import shows who reads them.
 */
import { posix } from 'node:path';
import { isDocument } from './documents.js';
import { DURATIONS_FILE } from './durations.js';
import { git, pathsIn } from './git.js';
import type { Job } from './jobs.js';

const SOURCE_PATHSPECS = ['test/*.ts', 'bench/*.ts', '*.test.ts', 'src/*/testing/*.ts', 'vitest.config.ts'];
const PLANTED = 'test/sim/planted/';
/** The files outside the product, as pathspecs of git. */
export const TEST_PATHSPECS = [...SOURCE_PATHSPECS, PLANTED, DURATIONS_FILE];

const isTestSource = (path: string): boolean =>
  /^(test|bench|src\/.+\/testing)\/.*\.ts$|\.test\.ts$|^vitest\.config\.ts$/.test(path);

/** Returns the source of a compiled script, and any other path as it is. */
export const sourceOf = (path: string): string => path.replace(/^dist\//, '').replace(/\.js$/, '.ts');

export class TestSources {
  /** The test sources that each one names. */
  readonly #uses: Map<string, string[]>;

  constructor(root: string, commit: string) {
    const files = pathsIn(git(root, 'ls-tree', '-rz', '--name-only', commit)).filter(isTestSource);
    this.#uses = new Map(files.map((path) => [path, []]));
    const search = [
      'grep',
      '-zoE',
      '--no-line-number',
      '--no-column',
      '--no-color',
      String.raw`[[:alnum:]_./-]+\.[jt]s\b`,
    ];
    for (const line of git(root, ...search, commit, '--', ...SOURCE_PATHSPECS).split('\n')) {
      const [path = '', name = ''] = line.slice(commit.length + 1).split('\0');
      const named = [posix.join(posix.dirname(path), name), name.replace(/^\//, '')].map(sourceOf);
      // Only vitest runs a test file, however many sources name it.
      this.#uses
        .get(path)
        ?.push(...named.filter((each) => this.#uses.has(each) && !each.endsWith('.test.ts')));
    }
  }

  /** The sources that no other names, except for the test files. */
  get programs(): string[] {
    const used = new Set([...this.#uses.values()].flat());
    return [...this.#uses.keys()].filter((path) => !used.has(path) && !path.endsWith('.test.ts'));
  }

  /** Returns whether a change of these files voids the job's result. */
  voids({ starts, pages = [], plantsBugs = false }: Job, files: readonly string[]): boolean {
    let used: Set<string> | undefined;
    return files.some((file) => {
      if (isDocument(file)) return pages.includes(file);
      if (file === DURATIONS_FILE) return false;
      if (starts === undefined) return true;
      if (!isTestSource(file)) return plantsBugs || !file.startsWith(PLANTED);
      used ??= this.#usedBy(starts);
      return used.has(file);
    });
  }

  #usedBy(starts: (path: string) => boolean): Set<string> {
    const used = new Set(this.#uses.keys().filter(starts));
    for (const path of used) for (const next of this.#uses.get(path) ?? []) used.add(next);
    return used;
  }
}
