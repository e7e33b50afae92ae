/** The real S3 client with a handler in place of the network, so that no test opens a connection. */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { retryingTarget } from './retrying-target.js';
import { type S3Settings, S3Target } from './s3-target.js';
import { type Target, testTarget, unusable } from './target.js';
import { MemoryTarget } from './testing/memory-target.js';

interface Request {
  readonly method: string;
  readonly hostname: string;
  readonly path: string;
  readonly query: Record<string, string>;
  readonly headers: Record<string, string>;
  readonly body: unknown;
}
type Reply = readonly [status: number, body: string | AsyncIterable<Buffer>];

const OK: Reply = [200, ''];
const refusal = (status: number, code: string): Reply => [
  status,
  `<Error><Code>${code}</Code><Message>refused</Message></Error>`,
];
const page = (key: string, more = ''): Reply => [
  200,
  `<ListBucketResult>${more}<Contents><Key>p/${key}</Key><Size>1</Size></Contents></ListBucketResult>`,
];

let clock: VirtualClock;
let requests: Request[];
let waits: string[];
beforeEach(() => {
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  // The client's own retries would sleep on the real clock.
  vi.stubEnv('AWS_MAX_ATTEMPTS', '1');
  [clock, requests, waits] = [new VirtualClock(), [], []];
});
afterEach(() => {
  vi.unstubAllEnvs();
});

const patient = (target: Target): Target =>
  retryingTarget(target, {
    clock,
    forMs: 20_000,
    onWait(error) {
      waits.push(String(error));
      queueMicrotask(() => void clock.advance(4_000));
    },
  });

async function open(
  respond: (request: Request, signal: AbortSignal) => Reply | Promise<Reply>,
  more: Partial<S3Settings> = {},
): Promise<Target> {
  const handle = async (
    request: Request,
    { abortSignal }: { abortSignal: AbortSignal },
  ): Promise<unknown> => {
    requests.push(request);
    const [statusCode, body] = await respond(request, abortSignal);
    abortSignal.throwIfAborted();
    return {
      response: {
        statusCode,
        headers: { 'x-amz-request-id': 'R1' },
        body: Readable.from(typeof body === 'string' ? Buffer.from(body) : body),
      },
    };
  };
  const settings = {
    bucket: 'bucket',
    prefix: 'p/',
    endpoint: 'http://localhost:1',
    region: 'eu-west-3',
    credentials: () => ({ accessKeyId: 'id', secretAccessKey: 'secret' }),
  };
  return patient(await S3Target.open({ ...settings, ...more }, { clock, requestHandler: { handle } }));
}

const replying = (...replies: Reply[]): Promise<Target> => open(() => replies.shift() ?? OK);

async function namesAt(target: Target): Promise<string[]> {
  const names: string[] = [];
  for await (const { name } of target.list('')) names.push(name);
  return names;
}

it.each([
  [undefined, 'localhost', '/bucket/p/a'],
  ['virtual', 'bucket.localhost', '/p/a'],
] as const)('uses the addressing %s', async (addressing, hostname, path) => {
  await (await open(() => OK, { addressing })).get('a');
  expect(requests).toMatchObject([{ hostname, path }]);
  expect(requests[0]?.headers['authorization']).toContain('/eu-west-3/');
});

it('waits for credentials that have expired since the start, and sends the renewed token', async () => {
  const target = await open(() => (requests.length === 2 ? refusal(400, 'ExpiredToken') : OK), {
    credentials: () => ({ accessKeyId: 'id', secretAccessKey: 'secret', sessionToken: `t${waits.length}` }),
  });
  await target.get('a');
  await target.get('a');
  expect(requests.map(({ headers }) => headers['x-amz-security-token'])).toEqual(['t0', 't0', 't1']);
});

it.each([
  [403, 'SignatureDoesNotMatch'],
  [403, 'AccessDenied'],
  [400, 'ExpiredToken'],
  [404, 'NoSuchBucket'],
])('fails without a retry after %i %s', async (status, code) => {
  await expect((await replying(refusal(status, code))).get('a')).rejects.toThrow(
    `${code}: refused (GetObject a, HTTP ${status}, request id R1)`,
  );
});

it('gives up after the stated time', async () => {
  await expect((await open(() => refusal(503, 'SlowDown'))).get('a')).rejects.toThrow('SlowDown');
  expect(waits.length).toBeGreaterThan(3);
});

it('repeats a download that breaks or stalls, but not a slow one', async () => {
  async function* body(attempt: number, signal: AbortSignal): AsyncGenerator<Buffer> {
    for (let at = 0; at < 30; at += 1) {
      yield Buffer.from('x');
      await new Promise(setImmediate);
      if (attempt === 2) throw new Error('reset');
      await clock.advance(attempt === 1 ? 11_000 : 9_000);
      signal.throwIfAborted();
    }
  }
  const target = await open((_, signal) => [200, body(requests.length, signal)]);
  expect(await target.get('a')).toHaveLength(30);
  expect(waits).toEqual([expect.stringContaining('no progress for 10 s'), expect.stringContaining('reset')]);
});

it('lets a slow upload take as long as it makes progress', async () => {
  let bytes = 0;
  const target = await open(async ({ body }) => {
    for await (const chunk of body as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      await clock.advance(5_000);
    }
    return OK;
  });
  expect([await target.create('a', Buffer.alloc(8 << 20)), bytes]).toEqual([true, 8 << 20]);
});

it('ends a silent upload, and allows more time only while the server is slow', async () => {
  const delays = [15_000, 15_000, 15_000, 0, 15_000];
  const target = await open(async () => {
    await clock.advance(delays.shift()!);
    return OK;
  });
  const results: unknown[] = [];
  while (delays.length > 0) results.push(await target.create('a', Buffer.from('a')).catch(String));
  const stalled = expect.stringContaining('no progress for 10 s');
  expect(results).toEqual([stalled, true, true, true, stalled]);
});

it('continues a listing at the page that failed', async () => {
  const target = await replying(
    page('b', '<NextContinuationToken>2</NextContinuationToken>'),
    refusal(503, 'SlowDown'),
    [502, 'Bad Gateway'],
    page('a'),
  );
  expect(await namesAt(target)).toEqual(['b', 'a']);
  expect(requests.map(({ query }) => query['continuation-token'])).toEqual([undefined, '2', '2', '2']);
});

it('fails a listing that cannot be continued', async () => {
  await expect(namesAt(await replying(page('a', '<IsTruncated>true</IsTruncated>')))).rejects.toThrow(
    'cannot continue a listing',
  );
  const broken = new MemoryTarget();
  broken.list = async function* () {
    if (waits.length > 0) yield { name: 'a', bytes: 1 };
    throw unusable(broken, 'EIO');
  };
  await expect(namesAt(patient(broken))).rejects.toThrow('EIO');
  expect(waits).toHaveLength(1);
});

it('deletes a batch in one request with a signed MD5, and reports the object that remains', async () => {
  const target = await replying(
    [200, '<DeleteResult><Error><Key>p/b</Key><Code>AccessDenied</Code></Error></DeleteResult>'],
    refusal(403, 'AccessDenied'),
  );
  await expect(target.delete(['a', 'b', 'c'])).rejects.toThrow('AccessDenied: refused (DeleteObject b,');
  const { headers, body } = requests[0]!;
  expect(requests).toHaveLength(2);
  expect(headers['content-md5']).toBe(createHash('md5').update(String(body)).digest('base64'));
  expect(headers['authorization']).toContain('content-md5');
  expect(Object.keys(headers).join()).not.toContain('checksum');
});

it.each([
  [501, 'NotImplemented'],
  [405, 'MethodNotAllowed'],
  [400, 'InvalidDigest'],
])('deletes singly after a batch gets %i %s', async (status, code) => {
  const target = await replying(refusal(status, code), refusal(404, 'NoSuchKey'));
  await target.delete(['a', 'b']);
  await target.delete(['c', 'd']);
  expect(requests.map(({ method }) => method).join()).toBe('POST,DELETE,DELETE,DELETE,DELETE');
});

it('repeats the test of a target after a write whose outcome is unknown', async () => {
  const target = new MemoryTarget();
  const failures = [unusable(target, 'no progress')];
  target.onChange = (_, when) => {
    if (when === 'after' && failures.length > 0) throw failures.pop()!;
  };
  await testTarget(target, 'test');
  expect([failures.length, target.objects.size]).toEqual([0, 0]);
});

it('the test of a target fails if the target cannot list from a given name', async () => {
  const target = new MemoryTarget();
  const list = target.list.bind(target);
  target.list = (folder, after) => {
    if (after) throw unusable(target, 'StartAfter is not supported', true);
    return list(folder);
  };
  await expect(testTarget(target, 'test')).rejects.toThrow('StartAfter');
});
