/**
 * Packs the running installation of railkv with its dependencies. Every machine then runs exactly the same code, and none needs a
 * package registry.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { z } from 'zod';
import { describe } from '../../../env/describe.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { filesIn } from '../folder-files.js';

const OWN_FOLDERS = ['dist/src', 'proto', 'examples', 'deploy', 'docs'];
const OWN_FILES = ['package.json', 'cluster.yaml', 'LICENSE'];
/** The files of a checkout that the package omits. deploy/site may hold the keys of a trial with an older release. */
const OMITTED = /\.test\.|\.map$|\/testing\/|^deploy\/(site\/|\.env$)/;

const names = z.record(z.string(), z.string()).default({});
const packageSchema = z.object({
  version: z.string(),
  dependencies: names,
  optionalDependencies: names,
  peerDependencies: names,
});

export interface Program {
  /** The name of its directory under /opt. It contains a hash, because two builds can have the same version. */
  readonly name: string;
  /** The path of railkv's own package in that directory. */
  readonly package: string;
  /** The directory that contains the package and all its dependencies, and their paths relative to it. */
  readonly base: string;
  readonly paths: readonly string[];
}

/** @param root The directory of railkv's package.json. */
export function describeProgram(root: string): Program {
  const own = [
    ...OWN_FILES,
    ...OWN_FOLDERS.flatMap((folder) => filesIn(join(root, folder)).map((path) => join(folder, path))),
  ]
    .filter((path) => !OMITTED.test(path))
    .map((path) => join(root, path));
  const versions = new Map<string, string>();
  collect(root, versions);
  const version = versions.get(root);
  versions.delete(root);
  const dependencies = [...versions.keys()].sort();
  let base = root;
  while (!dependencies.every((path) => path.startsWith(join(base, sep)))) base = dirname(base);
  // Node.js finds the siblings of a package only in a directory of this name, so the archive must contain that directory.
  if (basename(base) === 'node_modules') base = dirname(base);
  const hash = createHash('sha256');
  for (const path of own) hash.update(relative(base, path)).update(readFileSync(path));
  for (const path of dependencies) hash.update(`${relative(base, path)}@${versions.get(path)}`);
  // The directory of a dependency includes the dependencies that are nested in it.
  const outermost = dependencies.filter(
    (path) => !dependencies.some((other) => path.startsWith(join(other, sep))),
  );
  return {
    name: `railkv-${version}-${hash.digest('hex').slice(0, 10)}`,
    package: relative(base, root) || '.',
    base,
    paths: [...own, ...outermost].map((path) => relative(base, path)),
  };
}

/** Finds an installed package as Node.js does, in the nearest node_modules at or above `from`. */
export function findPackage(name: string, from: string): string | undefined {
  const directory = join(from, 'node_modules', name);
  if (existsSync(join(directory, 'package.json'))) return directory;
  return dirname(from) === from ? undefined : findPackage(name, dirname(from));
}

function collect(directory: string, versions: Map<string, string>): void {
  if (versions.has(directory)) return;
  const { version, ...needed } = packageSchema.parse(
    JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')),
  );
  versions.set(directory, version);
  for (const name of Object.values(needed).flatMap((list) => Object.keys(list))) {
    const found = findPackage(name, directory);
    if (found !== undefined) collect(found, versions);
  }
}

/** Writes the program as a compressed tar archive. */
export function packProgram({ base, paths }: Program, archive: string): void {
  try {
    execFileSync('tar', ['-czhf', `${archive}.new`, '-C', base, '-T', '-'], {
      input: paths.join('\n'),
      stdio: 'pipe',
    });
  } catch (error) {
    throw new CommandFailed('UNUSABLE', `railkv could not be packed into ${archive}: ${describe(error)}`, {
      next: 'install tar and check the free space; or pass --no-program, and install railkv on each machine yourself',
      cause: error,
    });
  }
  renameSync(`${archive}.new`, archive);
}
