/** Tests reading a realtime feed from files, and from a server that the test runs on the loopback interface. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { readFeedBytes } from './feed-bytes.js';

const folder = temporaryFolder();
const respond: RequestListener = ({ url = '', headers }, response) => {
  if (url === '/feed') response.end(headers['x-key'] ?? headers.authorization ?? 'feed');
  else if (url === '/loop') response.writeHead(302, { location: url }).end();
  else if (url.startsWith('/to?')) response.writeHead(307, { location: url.slice('/to?'.length) }).end();
  else if (url === '/large')
    response.setHeader('content-encoding', 'gzip').end(gzipSync(Buffer.alloc(100_000)));
  else if (url === '/endless') response.write('f');
  else response.writeHead(403).end();
};
const servers = [createServer(respond), createServer(respond)];
let host: string | undefined;
let otherHost: string | undefined;

beforeAll(async () => {
  await Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
  [host, otherHost] = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
});
afterAll(() => {
  for (const server of servers) server.close().closeAllConnections();
});

const read = (location: string, timeoutMs = 60_000, headers = {}): Promise<string> =>
  readFeedBytes(location, headers, { bytesMax: 1024, timeoutMs }).then(
    String,
    ({ message }: Error) => message,
  );

it('reads a URL, with its credentials if it has any', async () => {
  expect(await read(`http://${host}/feed`)).toBe('feed');
  expect(await read(`http://ann:a%40b@${host}/feed`)).toBe(`Basic ${btoa('ann:a@b')}`);
});

it('sends headers and credentials through redirects only until one leaves the origin', async () => {
  const withKey = (path: string): Promise<string> =>
    read(`http://${host}${path}`, 60_000, { 'x-key': 'secret' });
  expect(await withKey('/feed')).toBe('secret');
  expect(await withKey('/to?/feed')).toBe('secret');
  expect(await withKey(`/to?http://${otherHost}/feed`)).toBe('feed');
  expect(await withKey(`/to?http://${otherHost}/to?http://${host}/feed`)).toBe('feed');
  expect(await read(`http://ann:pw@${host}/to?http://${otherHost}/feed`)).toBe('feed');
  expect(await withKey(`/to?http://${otherHost}/other`)).toContain('403 after a redirect to another origin');
});

it('refuses endless redirects, and a redirect to anything but HTTP', async () => {
  expect(await read(`http://${host}/loop`)).toContain('redirected more than 20 times');
  expect(await read(`http://${host}/to?data:,feed`)).toContain('redirected to an invalid URL');
});

it('reports an HTTP error without the key in the URL', async () => {
  expect(await read(`http://${host}/other?key=secret`)).toBe(
    'the realtime feed cannot be read: the server responded with HTTP status 403',
  );
});

it('limits the size after decompression, and the time of the whole download', async () => {
  expect(await read(`http://${host}/large`)).toContain('larger than');
  expect(await read(`http://${host}/endless`, 100)).toContain('took longer than 100ms');
});

it('reads a regular file within the same limit', async () => {
  const path = join(folder, 'feed.pb');
  expect(await read(path)).toContain('ENOENT');
  expect(await read(folder)).toContain('is not a file');
  writeFileSync(path, 'feed');
  expect(await read(path)).toBe('feed');
  writeFileSync(path, Buffer.alloc(1025));
  expect(await read(path)).toContain('larger than');
});
