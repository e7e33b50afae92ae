/** The steps that railkv adds to requests of the S3 client. */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import type { Watched } from './stall-watch.js';

export const CHUNK_BYTES = 64 * 1_024;

interface Message {
  body?: unknown;
  headers: Record<string, string>;
}

type Middleware = <Args extends { request: unknown }, Result extends { response: unknown }>(
  next: (args: Args) => Promise<Result>,
) => (args: Args) => Promise<Result>;

/** Reports each chunk of both bodies. It runs after the signing, and leaves the request unchanged, because the client may send it again. */
export function reportingProgress({ progress }: Watched): Middleware {
  function* sent(body: Uint8Array): Generator<Uint8Array> {
    for (let at = 0; at < body.length; at += CHUNK_BYTES) {
      const chunk = body.subarray(at, at + CHUNK_BYTES);
      progress(at + chunk.length);
      yield chunk;
    }
  }
  async function* received(body: Readable): AsyncGenerator<unknown> {
    for await (const chunk of body) {
      progress(0);
      yield chunk;
    }
  }
  return (next) => async (args) => {
    const request = (args.request as { clone(): Message }).clone();
    if (request.body instanceof Uint8Array)
      request.body = Readable.from(sent(request.body), { objectMode: false });
    const result = await next({ ...args, request });
    progress(0);
    const response = result.response as Message;
    if (response.body instanceof Readable)
      response.body = Readable.from(received(response.body), { objectMode: false });
    return result;
  };
}

/** DeleteObjects needs a checksum. The client would send a CRC32, but many compatible servers accept only Content-MD5. */
export const withMd5: Middleware = (next) => (args) => {
  const request = args.request as Message;
  const others = Object.entries(request.headers).filter(([name]) => !/^x-amz-(sdk-)?checksum-/i.test(name));
  const md5 = createHash('md5')
    .update(request.body as string)
    .digest('base64');
  request.headers = { ...Object.fromEntries(others), 'content-md5': md5 };
  return next(args);
};
