/** Checks the conventions of the source tree that can be verified automatically. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { projectRoot } from './cluster/project-root.js';
import { projectFiles } from './project-files.js';

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');
const sources = projectFiles().filter((path) => /^(src|test|bench|examples)\/.*\.ts$/.test(path));

type Edge = readonly [from: string, to: string];

/** Lists the imports between the files of src, including type-only imports. Tests and their fakes are left out. */
function importsOfProduct(): Edge[] {
  return sources
    .filter((path) => path.startsWith('src/') && !/\.test\.ts$|\/testing\//.test(path))
    .flatMap((path) =>
      [...read(path).matchAll(/(?:from |import |import\()'(\.[^']*)\.js'/g)].map(
        ([, target]): Edge => [path, posix.join(posix.dirname(path), `${target}.ts`)],
      ),
    );
}

/**
 * Maps an import to the two sibling folders that it connects. Returns nothing if one side is a file directly in the common
 * parent.
 */
function betweenFolders([from, to]: Edge): Edge[] {
  const source = posix.dirname(from).split('/');
  const target = posix.dirname(to).split('/');
  const fork = source.findIndex((name, at) => name !== target[at]);
  if (fork < 0 || fork >= target.length) return [];
  return [[source.slice(0, fork + 1).join('/'), target.slice(0, fork + 1).join('/')]];
}

/** Returns the cycles that a depth-first search finds, each as `a -> b -> a`. */
function cyclesIn(edges: readonly Edge[]): string[] {
  const targets = new Map<string, Set<string>>();
  for (const [from, to] of edges) targets.set(from, (targets.get(from) ?? new Set<string>()).add(to));
  const cycles: string[] = [];
  const visited = new Set<string>();
  const visit = (name: string, trail: readonly string[]): void => {
    if (trail.includes(name)) cycles.push([...trail.slice(trail.indexOf(name)), name].join(' -> '));
    if (visited.has(name)) return;
    visited.add(name);
    for (const next of targets.get(name) ?? []) visit(next, [...trail, name]);
  };
  for (const name of targets.keys()) visit(name, []);
  return cycles;
}

describe('the imports of src', () => {
  const imports = importsOfProduct();

  it('form no cycle between files', () => {
    expect(cyclesIn(imports)).toEqual([]);
  });

  it('form no cycle between sibling folders', () => {
    expect(cyclesIn(imports.flatMap(betweenFolders))).toEqual([]);
  });

  it('would form both kinds of cycle if a low layer imported a high one', () => {
    const upward: Edge[] = [...imports, ['src/env/env.ts', 'src/server/node.ts']];
    expect(cyclesIn(upward)).not.toEqual([]);
    expect(cyclesIn(upward.flatMap(betweenFolders))).not.toEqual([]);
  });
});

describe('the source tree', () => {
  it('has sources to check', () => {
    expect(sources.length).toBeGreaterThan(50);
  });

  it('keeps every source file under 600 lines', () => {
    const long = sources.filter((path) => read(path).split('\n').length > 600);
    expect(long).toEqual([]);
  });

  it('opens every file of src that is not a test with a comment that says what it is for', () => {
    const silent = sources.filter(
      (path) => path.startsWith('src/') && !path.endsWith('.test.ts') && !/^(#!.*\n)?\/\*\*/.test(read(path)),
    );
    expect(silent).toEqual([]);
  });

  it('has no unfinished marks, no skipped tests and no silenced checks', () => {
    const marks =
      /\b(TODO|FIXME|HACK)\b|\b(it|test|describe)\.(skip|only|todo)\(|@ts-(ignore|nocheck|expect-error)|(es|ox)lint-disable/;
    const code = (path: string): string => read(path).replaceAll(/^\s*(\*|\/\*\*).*$/gm, '');
    const marked = sources.filter((path) => path !== 'test/tidy.test.ts' && marks.test(code(path)));
    expect(marked).toEqual([]);
  });

  it('skips a test only through prerequisites.ts, so that CI skips none', () => {
    const ownCondition = /\.(skipIf|runIf)\((?!\s*lacks)|context\.skip\((?!\s*lacks)/;
    expect(sources.filter((path) => ownCondition.test(read(path)))).toEqual([]);
  });

  it("names a payment provider's host in no test, so that tests can reach only the fakes", () => {
    const tests = sources.filter((path) => /^(test|bench)\/|\.test\.ts$|\/testing\//.test(path));
    expect(tests.filter((path) => /(stripe|alipay(dev)?)\.com/.test(read(path)))).toEqual([]);
  });

  it('has no file with a vague name', () => {
    const vague = sources.filter((path) => /\/(utils?|helpers?|common|manager|misc)\.ts$/.test(path));
    expect(vague).toEqual([]);
  });

  it('asserts something in every test file', () => {
    const idle = sources.filter(
      (path) =>
        /\.(test|suite)\.ts$/.test(path) &&
        !/\bexpect(TypeOf)?\b|\bassert\b|conformance|\.suite\.js'/i.test(read(path)),
    );
    expect(idle).toEqual([]);
  });

  it('loads every shared suite in a test file of its folder', () => {
    const isLoaded = (suite: string): boolean =>
      sources.some(
        (path) =>
          path.endsWith('.test.ts') &&
          posix.dirname(path) === posix.dirname(suite) &&
          read(path).includes(`./${posix.basename(suite, '.ts')}.js`),
      );
    expect(sources.filter((path) => path.endsWith('.suite.ts') && !isLoaded(path))).toEqual([]);
  });
});
