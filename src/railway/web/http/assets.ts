/** Serves the stylesheets, scripts and images of the shop and the console at `/assets/NAME`, from memory. */
import type { Context } from 'hono';
import { type RoutedApp, routedApp } from './routes.js';

export interface Asset {
  readonly contentType: string;
  /** A hash of `bytes`. */
  readonly version: string;
  readonly bytes: Uint8Array;
  readonly gzipped: Uint8Array;
}

export function assetsApp(assets: ReadonlyMap<string, Asset>): RoutedApp {
  const serve = (context: Context): Response | Promise<Response> => {
    const asset = assets.get(context.req.param('name') ?? '');
    if (asset === undefined) return context.notFound();
    // The ETag is weak, because the compressed and the plain body share it.
    const tag = `"${asset.version}"`;
    const headers = { etag: `W/${tag}`, 'cache-control': 'public, max-age=60', vary: 'accept-encoding' };
    if (context.req.header('if-none-match')?.includes(tag))
      return new Response(null, { status: 304, headers });
    const gzip = /\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/.test(context.req.header('accept-encoding') ?? '');
    return new Response(gzip ? asset.gzipped : asset.bytes, {
      headers: { ...headers, 'content-type': asset.contentType, ...(gzip && { 'content-encoding': 'gzip' }) },
    });
  };
  return routedApp([['GET', '/assets/:name', 'read', serve]]);
}
