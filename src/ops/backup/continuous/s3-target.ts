/** A backup target in S3 or a compatible server. The client is an optional dependency, because most installations do not need it. */
import type * as S3 from '@aws-sdk/client-s3';
import { describe } from '../../../env/describe.js';
import { UsageError } from '../../../text/usage-error.js';
import { type Listed, type Target, unusable } from './target.js';

/** The version is pinned, because later ones need a newer Node.js than railkv does. */
const CLIENT = '@aws-sdk/client-s3@3.1194.0';
/** The limit on one call with its retries and its body. It allows an object of 8 MiB at about 1 Mbit/s. */
const CALL_MS = 60_000;
const CONNECT_MS = 5_000;
const PRECONDITION_FAILED = 412;

export interface S3Settings {
  readonly bucket: string;
  /** Empty, or a path that ends with a slash. */
  readonly prefix: string;
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
  /** Without them, the client looks in the environment and asks for the machine's role. */
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string } | undefined;
}

export async function loadS3Client(): Promise<typeof S3> {
  // The client would warn in every command about its own future versions.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  return await import('@aws-sdk/client-s3').catch((error: unknown) => {
    throw new UsageError(
      `a backup in S3 needs the S3 client, which cannot be loaded: ${describe(error)}`,
      `install it beside railkv: npm install ${CLIENT} (add --global if railkv is installed globally)`,
    );
  });
}

export class S3Target implements Target {
  readonly name: string;
  readonly #client: S3.S3;
  readonly #calls = new Set<AbortController>();

  private constructor(
    sdk: typeof S3,
    private readonly settings: S3Settings,
  ) {
    const { bucket, prefix, endpoint, region = 'us-east-1', credentials } = settings;
    this.name = `s3://${bucket}/${prefix}`;
    this.#client = new sdk.S3({
      region,
      ...(endpoint === undefined ? { followRegionRedirects: true } : { endpoint, forcePathStyle: true }),
      ...(credentials && { credentials: { ...credentials } }),
      // The mode `auto` would ask the machine's metadata service.
      defaultsMode: 'standard',
      // Many compatible servers reject the newer checksum headers. Every object is authenticated anyway.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      requestHandler: { connectionTimeout: CONNECT_MS },
    });
  }

  /** @throws UsageError if the client is not installed */
  static async open(settings: S3Settings): Promise<S3Target> {
    return new S3Target(await loadS3Client(), settings);
  }

  create(name: string, bytes: Uint8Array): Promise<boolean> {
    return this.#call(async (options) => {
      try {
        await this.#client.putObject({ ...this.#object(name), Body: bytes, IfNoneMatch: '*' }, options);
        return true;
      } catch (error) {
        if ((error as Partial<S3.S3ServiceException>).$metadata?.httpStatusCode === PRECONDITION_FAILED)
          return false;
        throw error;
      }
    });
  }

  get(name: string): Promise<Buffer | undefined> {
    return this.#call(async (options) => {
      try {
        const { Body } = await this.#client.getObject(this.#object(name), options);
        return Buffer.from((await Body?.transformToByteArray()) ?? []);
      } catch (error) {
        if ((error as Error).name === 'NoSuchKey') return undefined;
        throw error;
      }
    });
  }

  async *list(folder: string, after = ''): AsyncGenerator<Listed> {
    const { Bucket, Key: Prefix } = this.#object(folder);
    let from: Partial<S3.ListObjectsV2Request> = after === '' ? {} : { StartAfter: Prefix + after };
    for (;;) {
      const page = await this.#call((options) =>
        this.#client.listObjectsV2({ ...from, Bucket, Prefix, Delimiter: '/' }, options),
      );
      const folders = (page.CommonPrefixes ?? []).map((each) => ({ Key: each.Prefix, Size: 0 }));
      yield* [...(page.Contents ?? []), ...folders]
        .map(({ Key = '', Size = 0 }) => ({ name: Key.slice(Prefix.length), bytes: Size }))
        .filter(({ name }) => name > after);
      if (!page.NextContinuationToken) return;
      from = { ContinuationToken: page.NextContinuationToken };
    }
  }

  async delete(names: readonly string[]): Promise<void> {
    for (const name of names)
      await this.#call((options) => this.#client.deleteObject(this.#object(name), options));
  }

  close(): void {
    for (const call of this.#calls) call.abort();
    this.#client.destroy();
  }

  #object(name: string): { Bucket: string; Key: string } {
    return { Bucket: this.settings.bucket, Key: this.settings.prefix + name };
  }

  async #call<Result>(send: (options: { abortSignal: AbortSignal }) => Promise<Result>): Promise<Result> {
    const call = new AbortController();
    const timer = setTimeout(() => call.abort(), CALL_MS);
    this.#calls.add(call);
    try {
      return await send({ abortSignal: call.signal });
    } catch (error) {
      throw unusable(this, call.signal.aborted ? `no response within ${CALL_MS / 1_000} s` : error);
    } finally {
      clearTimeout(timer);
      this.#calls.delete(call);
    }
  }
}
