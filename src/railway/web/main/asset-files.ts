/** Reads the files of src/railway/web/assets and the libraries for charts and QR codes into memory, once, when the gateway starts. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import type { Brand } from '../../sales/brand.js';
import type { Asset } from '../http/assets.js';
import { brandFiles } from '../http/brand-assets.js';

/** Files of other types are not served. */
const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
};

const LIBRARIES = ['uplot/dist/uPlot.iife.min.js', 'uplot/dist/uPlot.min.css', 'jsqr/dist/jsQR.js'];

/** Returns the assets by file name. */
export function readAssets(brand?: Brand): ReadonlyMap<string, Asset> {
  const folder = fileURLToPath(new URL('../assets', import.meta.url));
  const { resolve } = createRequire(import.meta.url);
  const paths = [
    ...readdirSync(folder).map((name) => join(folder, name)),
    ...LIBRARIES.map((id) => resolve(id)),
  ];
  const assets = new Map<string, Asset>();
  const add = (name: string, contentType: string, bytes: Uint8Array): void => {
    const version = createHash('sha256').update(bytes).digest('base64url').slice(0, 16);
    assets.set(name, { contentType, version, bytes, gzipped: gzipSync(bytes) });
  };
  for (const path of paths) {
    const contentType = CONTENT_TYPES[extname(path)];
    if (contentType !== undefined) add(basename(path), contentType, readAsset(path));
  }
  for (const [name, { contentType, bytes }] of brand ? brandFiles(brand) : []) add(name, contentType, bytes);
  return assets;
}

/** A stylesheet is served without its indentation and comment lines, which would count against a page's 50 KB. */
function readAsset(path: string): Buffer {
  const bytes = readFileSync(path);
  return extname(path) === '.css'
    ? Buffer.from(bytes.toString().replace(/^ *(\/\* [^*]*\*\/\n)?/gm, ''))
    : bytes;
}
