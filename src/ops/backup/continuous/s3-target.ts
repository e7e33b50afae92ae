/** A backup target in S3 or a compatible server. The client is an optional dependency, because most installations do not need it. */
import type * as S3 from '@aws-sdk/client-s3';
import { describe } from '../../../env/describe.js';
import type { Clock } from '../../../env/env.js';
import { inParallel } from '../../../env/in-parallel.js';
import { realClock } from '../../../server/main/real-env.js';
import { UsageError } from '../../../text/usage-error.js';
import type { ConfiguredBackup } from '../../config/backup-section.js';
import type { S3Credentials } from './s3-credentials.js';
import { describeS3Error, isPermanent, statusOf } from './s3-errors.js';
import { CHUNK_BYTES, reportingProgress, withMd5 } from './s3-middleware.js';
import { StallWatch } from './stall-watch.js';
import { type Listed, type Target, TargetUnusable, unusable } from './target.js';

const CLIENT = '@aws-sdk/client-s3@3';
/** Idle connections are closed soon, because a firewall may drop them silently. No request queues, because that would count as a stall. */
const AGENT = { timeout: 5_000, maxSockets: Infinity };
const DELETE_CONCURRENCY = 16;
const CONNECT_MS = 5_000;
const PRECONDITION_FAILED = 412;

export interface S3Settings {
  readonly bucket: string;
  /** Empty, or a path that ends with a slash. */
  readonly prefix: string;
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
  readonly addressing?: ConfiguredBackup['addressing'];
  /** Called for each request. Without it, the client looks in the environment and asks for the machine's role. */
  readonly credentials: (() => S3Credentials) | undefined;
}

/** Tests replace the clock and the network. */
export interface S3Parts extends Pick<S3.S3ClientConfig, 'requestHandler'> {
  readonly clock: Clock;
}

type Send = <Input extends S3.ServiceInputTypes, Output extends S3.ServiceOutputTypes>(
  command: S3.$Command<Input, Output, S3.S3ClientResolvedConfig, S3.ServiceInputTypes, S3.ServiceOutputTypes>,
) => Promise<Output>;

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
  readonly #client: S3.S3Client;
  readonly #watches = new Map<string, StallWatch>();
  #hasWorked = false;
  #deletesBatches = true;
  #isClosed = false;

  private constructor(
    private readonly sdk: typeof S3,
    private readonly settings: S3Settings,
    private readonly parts: S3Parts,
  ) {
    const { bucket, prefix, endpoint, region = 'us-east-1', credentials } = settings;
    const { addressing = endpoint === undefined ? 'virtual' : 'path' } = settings;
    this.name = `s3://${bucket}/${prefix}`;
    this.#client = new sdk.S3Client({
      region,
      forcePathStyle: addressing === 'path',
      ...(endpoint === undefined ? { followRegionRedirects: true } : { endpoint }),
      // The client asks again only for credentials that expire.
      ...(credentials && { credentials: async () => ({ ...credentials(), expiration: new Date(0) }) }),
      // The mode `auto` would ask the machine's metadata service.
      defaultsMode: 'standard',
      // Many compatible servers reject the newer checksum headers. Every object is authenticated anyway.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      requestHandler: parts.requestHandler ?? {
        connectionTimeout: CONNECT_MS,
        httpAgent: AGENT,
        httpsAgent: AGENT,
      },
    });
  }

  /** @throws UsageError if the client is not installed */
  static async open(settings: S3Settings, parts: S3Parts = { clock: realClock }): Promise<S3Target> {
    return new S3Target(await loadS3Client(), settings, parts);
  }

  create(name: string, bytes: Uint8Array): Promise<boolean> {
    return this.#call(bytes.length > CHUNK_BYTES ? 'large PutObject' : 'PutObject', name, async (send) => {
      try {
        await send(new this.sdk.PutObjectCommand({ ...this.#object(name), Body: bytes, IfNoneMatch: '*' }));
        return true;
      } catch (error) {
        if (statusOf(error) === PRECONDITION_FAILED) return false;
        throw error;
      }
    });
  }

  get(name: string): Promise<Buffer | undefined> {
    return this.#call('GetObject', name, async (send) => {
      try {
        const { Body } = await send(new this.sdk.GetObjectCommand(this.#object(name)));
        return Buffer.from((await Body?.transformToByteArray()) ?? []);
      } catch (error) {
        if ((error as Error).name === 'NoSuchKey') return undefined;
        throw error;
      }
    });
  }

  list(folder: string, after = ''): AsyncIterable<Listed> {
    return this.#listFrom(
      folder,
      after,
      after === '' ? {} : { StartAfter: this.#object(folder + after).Key },
    );
  }

  /** The objects that a batch has not deleted are deleted singly, which either works or gives the error of one object. */
  async delete(names: readonly string[]): Promise<void> {
    const left = this.#deletesBatches && names.length > 1 ? await this.#deleteBatch(names) : names;
    await inParallel(left ?? names, DELETE_CONCURRENCY, async (name) => {
      await this.#call('DeleteObject', name, (send) =>
        send(new this.sdk.DeleteObjectCommand(this.#object(name))).catch((error: unknown) => {
          if ((error as Error).name !== 'NoSuchKey') throw error;
        }),
      );
    });
    if (left === undefined) this.#deletesBatches = false;
  }

  close(): void {
    this.#isClosed = true;
    for (const watch of this.#watches.values()) watch.abortAll();
    this.#client.destroy();
  }

  async *#listFrom(
    folder: string,
    after: string,
    start: Partial<S3.ListObjectsV2Request>,
  ): AsyncGenerator<Listed> {
    const { Bucket, Key: Prefix } = this.#object(folder);
    for (let from = start; ;) {
      const command = new this.sdk.ListObjectsV2Command({ ...from, Bucket, Prefix, Delimiter: '/' });
      const page = await this.#call('ListObjectsV2', folder, (send) => send(command)).catch(
        (error: unknown) => {
          if (error instanceof TargetUnusable) error.rest = () => this.#listFrom(folder, after, from);
          throw error;
        },
      );
      const next = page.NextContinuationToken;
      if (next ? next === from.ContinuationToken : page.IsTruncated)
        throw unusable(
          this,
          'it cannot continue a listing, so use a server that supports ListObjectsV2',
          true,
        );
      const folders = (page.CommonPrefixes ?? []).map((each) => ({ Key: each.Prefix, Size: 0 }));
      yield* [...(page.Contents ?? []), ...folders]
        .map(({ Key = '', Size = 0 }) => ({ name: Key.slice(Prefix.length), bytes: Size }))
        .filter(({ name }) => name > after);
      if (!next) return;
      from = { ContinuationToken: next };
    }
  }

  /** Returns the names that were not deleted, or undefined if the server rejects the request as a whole. */
  async #deleteBatch(names: readonly string[]): Promise<readonly string[] | undefined> {
    const { bucket, prefix } = this.settings;
    const Objects = names.map((name) => ({ Key: prefix + name }));
    const command = new this.sdk.DeleteObjectsCommand({ Bucket: bucket, Delete: { Objects, Quiet: true } });
    command.middlewareStack.add(withMd5, { step: 'build', priority: 'low' });
    try {
      const { Errors = [] } = await this.#call('DeleteObjects', '', (send) => send(command));
      const failed = new Set(Errors.map(({ Key }) => Key));
      const left = names.filter((name) => failed.has(prefix + name));
      return left.length < failed.size ? names : left;
    } catch (error) {
      if (error instanceof TargetUnusable && error.isPermanent) return undefined;
      throw error;
    }
  }

  #object(name: string): { Bucket: string; Key: string } {
    return { Bucket: this.settings.bucket, Key: this.settings.prefix + name };
  }

  /** @param kind The operation. Requests of one kind share their limit on the time without progress. */
  async #call<Result>(kind: string, name: string, use: (send: Send) => Promise<Result>): Promise<Result> {
    if (this.#isClosed) throw unusable(this, 'its client is closed', true);
    const watch = this.#watches.getOrInsertComputed(kind, () => new StallWatch(this.parts.clock));
    try {
      const result = await watch.run((watched) =>
        use((command) => {
          command.middlewareStack.add(reportingProgress(watched), { step: 'deserialize', priority: 'low' });
          return this.#client.send(command, { abortSignal: watched.signal });
        }),
      );
      this.#hasWorked = true;
      return result;
    } catch (error) {
      throw unusable(
        this,
        describeS3Error(error, `${kind} ${name}`.trim()),
        isPermanent(error, this.#hasWorked),
      );
    }
  }
}
