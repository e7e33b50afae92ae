/** The options and the output that the `cert` subcommands share. */
import { type Command, Option } from '@commander-js/extra-typings';
import { DEFAULT_DIRECTORY, fingerprint, type Validity } from '../../../ops/deploy/pki/authority.js';
import { type NewFile, writeNewFiles } from '../../../ops/deploy/pki/secret-files.js';
import { NAME_SHAPE, ROLES } from '../../../proto/principal.js';
import { DAY_MS } from '../../../rules/dates.js';
import { UsageError } from '../../../text/usage-error.js';
import { parseDurationFlag } from '../../dates.js';
import type { Result } from '../../invocation.js';
import { optionGroup, outputOption, parseCount } from '../../options.js';

const DAYS_MAX = 36_500;

/** Adds the options of a command that creates certificates. @param days The default of --days. */
export const certOptions = optionGroup(
  (command: Command, days: number, force: string = 'replace an earlier certificate and its key') =>
    outputOption(
      command
        .option(
          '--dir <directory>',
          'directory that holds the CAs and receives the new files',
          DEFAULT_DIRECTORY,
        )
        .option('--days <number>', 'validity period in days', String(days))
        .option('--force', force),
    ),
);

export function roleOption() {
  return new Option('--role <role>', "the caller's role, which sets its permissions (docs/security.md)")
    .choices([...ROLES])
    .makeOptionMandatory();
}

export function validityOf({ days }: { readonly days: string }, nowMs: number): Validity {
  return { nowMs, lengthMs: parseCount(days, '--days', 1, DAYS_MAX) * DAY_MS };
}

export function durationValidity(span: string, nowMs: number): Validity {
  return { nowMs, lengthMs: parseDurationFlag(span) };
}

export const REPLACES_KEYS = 'replace the existing files, and keep them as FILE.replaced-N';

export const keptNote = (copies: readonly string[]): string =>
  copies.map((path) => `note: the earlier file is kept as ${path}\n`).join('');

/** Writes the files and returns a result that lists them, with the fingerprint of each file that is not secret. */
export function writeAndReport(files: readonly NewFile[], force: boolean, next: readonly string[]): Result {
  writeNewFiles(files, force);
  const listed = files.map(({ path, text, secret }) => ({
    path,
    secret,
    ...(secret ? {} : { fingerprint: fingerprint(text) }),
  }));
  return {
    human: listed
      .map(
        (file) =>
          `  ${file.path}  ${file.fingerprint === undefined ? 'secret, 0600' : `SHA-256 ${file.fingerprint}`}\n`,
      )
      .join(''),
    next: next.join('\n'),
    json: { files: listed },
  };
}

/** @throws UsageError if the name is invalid */
export function checkClusterName(cluster: string): void {
  if (!NAME_SHAPE.test(cluster))
    throw new UsageError(
      `'${cluster}' is not a valid cluster name`,
      'use cluster.name from the cluster file: at most 63 letters, digits, ".", "_" and "-"',
    );
}
