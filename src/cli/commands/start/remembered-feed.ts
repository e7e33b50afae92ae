/**
 * Remembers the feed and the fares of `railkv start` in the data directory. A later start then charges the same fares, and puts the
 * trains of a newer feed on the same lines with the same seats, although the options are not repeated.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { replaceFile } from '../../../ops/local-cluster/replace-file.js';
import { MODES } from '../../../railway/timetable/transport-mode.js';
import { parseYaml } from '../../../text/yaml-file.js';

const FILE = '.feed.json';

const path = z.string().transform((text) => resolve(text));
const schema = z
  .object({
    /** The path of the latest feed. */
    feed: path,
    /** The value of --fares. */
    fares: path,
    /** The path of the latest feed that had fares. */
    feedWithFares: path,
    trialFares: z.literal(true),
    fareProduct: z.array(z.string()).readonly(),
    fareMedium: z.string(),
    faresEncoding: z.string(),
    layout: path,
    lineBy: z.string(),
    linesPerGroup: z.string(),
    numberBy: z.string(),
    mode: z.array(z.enum([...MODES, 'all'])).readonly(),
    encoding: z.string(),
  })
  .partial();

export type RememberedFeed = z.output<typeof schema>;

/** True if an earlier start was given a feed or fares. */
export const hasRememberedFeed = (data: string): boolean => existsSync(join(data, FILE));

/** @throws FileError if the file is invalid */
export function rememberedFeed(data: string): RememberedFeed {
  const file = join(data, FILE);
  return existsSync(file) ? parseYaml(readFileSync(file, 'utf8'), file, schema) : {};
}

/** Stores the fields of `values` that a later start needs, with absolute paths. */
export function rememberFeed(data: string, values: RememberedFeed): void {
  const file = join(data, FILE);
  replaceFile(file, `${JSON.stringify(schema.parse(values), undefined, 2)}\n`);
}
