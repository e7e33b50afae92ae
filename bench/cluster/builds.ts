/** Selects the build of railkv that a benchmark runs: this one, or another one for comparison. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { projectRoot } from '../../test/cluster/project-root.js';

export const ownDist = join(projectRoot, 'dist');

/**
 * Parses a command-line option that names a build.
 * @param text The path of a built source tree, or of its dist/ directory.
 * @returns The path of the dist/ directory.
 * @throws InvalidArgumentError
 */
export function builtTree(text: string): string {
  const dist = [join(resolve(text), 'dist'), resolve(text)].find((path) =>
    existsSync(join(path, 'src/cli/main.js')),
  );
  if (dist === undefined)
    throw new InvalidArgumentError('No built railkv is there: run npm run build in that tree.');
  return dist;
}

/**
 * Returns the Node.js flags for profiling. With RAILKV_BENCH_PROFILE=DIR, each process that runs nodes writes a CPU profile to
 * DIR when it stops.
 */
export function profileFlags(): string[] {
  const directory = process.env['RAILKV_BENCH_PROFILE'];
  return directory === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${directory}`];
}
