/** The schema of the `backup` section of cluster.yaml. `railkv backup` uses it, and nodes do not. */
import { z } from 'zod';
import { DAY_MS } from '../../proto/dates.js';
import { checked, secretSource, webAddress } from '../../server/config/field-schemas.js';
import { parseDuration } from '../../text/quantities.js';

export const DEFAULT_KEEP_MS = 7 * DAY_MS;
const KEEP_MS = { min: DAY_MS / 24, max: 366 * DAY_MS };

/** Returns the bucket and the prefix of an `s3://` URL. The prefix is empty or ends with a slash. */
export function s3PlaceOf(to: string): { bucket: string; prefix: string } | undefined {
  const [, bucket, path = ''] = /^s3:\/\/([a-z0-9][\w.-]+)(\/.*)?$/i.exec(to) ?? [];
  const folders = path.split('/').filter((part) => part !== '');
  return bucket === undefined ? undefined : { bucket, prefix: folders.map((part) => `${part}/`).join('') };
}

/** @returns An error message, or undefined for a valid target. The message omits the text, because a URL may contain a password. */
export const targetProblem = (to: string): string | undefined =>
  to === '' || (/^\w{2,}:\//.test(to) && s3PlaceOf(to) === undefined)
    ? "must be a directory or s3://BUCKET/PREFIX; give a server's URL as the endpoint"
    : undefined;

export const backupSchema = z.strictObject({
  to: checked('a directory or s3://BUCKET/PREFIX', targetProblem),
  keyFrom: secretSource('the key from railkv cert backup'),
  keep: z
    .string('must be a duration, such as 7d')
    .transform((text) => parseDuration(text) ?? 0)
    .refine((ms) => ms >= KEEP_MS.min && ms <= KEEP_MS.max, 'must be a duration from 1h to 366d, such as 7d')
    .default(DEFAULT_KEEP_MS),
  endpoint: webAddress('the URL of an S3-compatible server').optional(),
  region: z.string('must be a region, such as eu-central-1').min(1, 'is empty').optional(),
  credentialsFrom: secretSource('ACCESS_KEY_ID:SECRET_ACCESS_KEY').optional(),
});

export type ConfiguredBackup = Readonly<z.output<typeof backupSchema>>;
