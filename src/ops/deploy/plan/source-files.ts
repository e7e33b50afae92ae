/** Lists the files that a deployment's cluster file names and that are copied to machines, such as fares and passwords. */

import { readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { decodeText, EncodingError, encodingOfPath } from '../../../text/encoding.js';
import { UsageError } from '../../../text/usage-error.js';
import { type NamedFile, namedFilesOf } from '../../config/named-files.js';
import type { Deployment } from './deployment.js';
import { isGeneratedName } from './generated-secrets.js';

export type Section = 'services' | 'web' | 'brand' | 'backup' | 'timetable';

export interface SourceFile extends NamedFile {
  /** The absolute path of the file or folder. */
  readonly path: string;
}

/** A section that no process reads has no files. The list includes the secrets that come from environment variables. */
export function sourceFilesOf({ config, processes, base }: Deployment, section?: Section): SourceFile[] {
  const { services, gateways, timetable, backup } = processes;
  const named: Record<Section, readonly NamedFile[]> = {
    services: services.length === 0 ? [] : namedFilesOf(config, 'services'),
    web: gateways.length === 0 ? [] : namedFilesOf(config, 'web'),
    brand: services.length + gateways.length === 0 ? [] : namedFilesOf(config, 'brand'),
    backup: backup === undefined ? [] : namedFilesOf(config, 'backup'),
    timetable: (['feed', 'layout'] as const).flatMap((key) => {
      const source = timetable?.[key];
      return source === undefined
        ? []
        : [{ key: ['deploy', 'timetable', key], source, variable: undefined, isSecret: false }];
    }),
  };
  return (section === undefined ? Object.values(named).flat() : named[section]).map((file) => ({
    ...file,
    path: resolve(base, file.source),
  }));
}

/** @param authority The absolute path of the authority folder. */
export const isGenerated = ({ path }: SourceFile, authority: string): boolean =>
  dirname(path) === authority && isGeneratedName(basename(path));

/**
 * Returns the content of a file's copy. A text whose encoding RAILKV_ENCODING names becomes UTF-8, because the machines do not have
 * that variable. It gets a byte order mark, so that the timetable's --encoding does not apply to it.
 * @throws UsageError for a zip archive with a named encoding
 */
export function contentToCopy(path: string): Buffer {
  const bytes = readFileSync(path);
  const encoding = encodingOfPath(path);
  if (encoding === undefined || /\.(xls.?|png|jpe?g|gif|webp|svg)$/i.test(path)) return bytes;
  if (/\.zip$/i.test(path))
    throw new UsageError(
      `${path} is named as ${encoding}, but the files in an archive cannot be converted for the machines`,
      'unpack it, and name the folder in the cluster file and in RAILKV_ENCODING',
    );
  try {
    return Buffer.from(`\ufeff${decodeText(bytes, { path })}`);
  } catch (error) {
    // The files that the processes read have been checked, so this one is a stray file of a folder.
    if (error instanceof EncodingError) return bytes;
    throw error;
  }
}
