/** Selects the build of railkv that a benchmark runs: this one, or another one for comparison. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { InvalidArgumentError } from 'commander';
import { projectRoot } from '../../test/cluster/project-root.js';

export const ownDist = join(projectRoot, 'dist');

/** How the servers of a cluster differ from the default. */
export interface Setup {
  /** The Node.js executable of all servers. Absent: that of this process. */
  readonly executable?: string | undefined;
  readonly linesPerGroup?: number | undefined;
}

export interface Build extends Setup {
  readonly dist: string;
}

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

/** Returns the Node.js flags that `railkv start` of this build passes to its services and gateway. Release 0.7 passes none. */
export function launchFlags({ dist, executable = process.execPath }: Build, nodes: number): string[] {
  const module = join(dist, 'src/server/main/process-memory.js');
  if (!existsSync(module)) return [];
  // The servers' own executable is asked, because the flags depend on its version.
  const script = `import(process.argv[1]).then((it) => console.log(JSON.stringify(it.serverFlags?.(${nodes}) ?? [])))`;
  return JSON.parse(
    execFileSync(executable, ['-e', script, pathToFileURL(module).href], { encoding: 'utf8' }),
  ) as string[];
}

/**
 * Returns the Node.js flags for profiling. With RAILKV_BENCH_PROFILE=DIR, each process that runs nodes writes a CPU profile to
 * DIR when it stops.
 */
export function profileFlags(): string[] {
  const directory = process.env['RAILKV_BENCH_PROFILE'];
  return directory === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${directory}`];
}
