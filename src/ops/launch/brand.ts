/** Reads the railway's brand, and the address of its shop, from the cluster file. */

import { dirname, resolve } from 'node:path';
import type { Brand, Logo } from '../../railway/sales/brand.js';
import { FILE_LIMITS, formatLimit } from '../../text/file-limits.js';
import { readWithin, TextFileError } from '../../text/text-file.js';
import { UsageError } from '../../text/usage-error.js';
import { whyUnreadable } from '../../text/why-unreadable.js';
import type { ClusterFile } from '../local-cluster/cluster-file.js';

type File = Pick<ClusterFile, 'path' | 'config'>;

/** Every e-mail and every ticket file contains the logo. */
const PNG_SIGNATURE = '89504e470d0a1a0a';

/**
 * @returns undefined if the cluster file has no brand.
 * @throws UsageError if the logo cannot be used.
 */
export function brandOf(file: File | undefined): Brand | undefined {
  if (file?.config.brand === undefined) return undefined;
  const { logo, ...rest } = file.config.brand;
  return { ...rest, logo: logo === undefined ? undefined : readLogo(resolve(dirname(file.path), logo)) };
}

/** Returns the public URL of the shop without a trailing slash, if the cluster file has one. */
export function shopUrlOf(file: File | undefined): string | undefined {
  const url = file?.config.services?.shopUrl ?? file?.config.web?.publicUrl;
  return url && new URL(url).href.replace(/\/$/, '');
}

function readLogo(path: string): Logo {
  const refusal = (fault: string): UsageError =>
    new UsageError(
      `brand.logo ${path}: ${fault}`,
      `name a PNG or SVG image of at most ${formatLimit(FILE_LIMITS.logoBytes)}`,
    );
  let bytes: Buffer;
  try {
    bytes = readWithin(path, FILE_LIMITS.logoBytes);
  } catch (error) {
    throw refusal(error instanceof TextFileError ? 'the file is too large' : whyUnreadable(error));
  }
  if (bytes.toString('hex', 0, 8) === PNG_SIGNATURE) return { contentType: 'image/png', bytes };
  if (bytes.includes('<svg')) return { contentType: 'image/svg+xml', bytes };
  throw refusal('the file is neither a PNG nor an SVG image');
}
