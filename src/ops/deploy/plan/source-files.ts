/** Lists the files that a deployment's cluster file names and that are copied to machines, such as fares and passwords. */
import { basename, dirname, resolve } from 'node:path';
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
