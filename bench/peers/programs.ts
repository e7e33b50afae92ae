/** Finds the programs of other systems. Debian installs servers in directories that are not on a user's PATH. */
import { accessSync, constants, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Program } from './system.js';

const POSTGRES = '/usr/lib/postgresql';

function places(): string[] {
  let versions: string[] = [];
  try {
    versions = readdirSync(POSTGRES).sort((a, b) => Number(b) - Number(a));
  } catch {
    // PostgreSQL is not installed.
  }
  const path = (process.env['PATH'] ?? '').split(':').filter((place) => place !== '');
  return [...path, '/usr/sbin', ...versions.map((version) => join(POSTGRES, version, 'bin'))];
}

export function pathOf(program: string, among: readonly string[] = places()): string | undefined {
  return among
    .map((place) => join(place, program))
    .find((path) => {
      try {
        accessSync(path, constants.X_OK);
        return true;
      } catch {
        return false;
      }
    });
}

/** Returns a message that lists the missing programs and how to install them, or undefined if none is missing. */
export function missing(
  needs: readonly Program[],
  find: (program: string) => string | undefined = pathOf,
): string | undefined {
  const absent = needs.filter(({ program }) => find(program) === undefined);
  if (absent.length === 0) return undefined;
  const packages = [...new Set(absent.map((each) => each.package))];
  return `${absent.map(({ program }) => program).join(' and ')} not found: apt-get install ${packages.join(' ')}`;
}
