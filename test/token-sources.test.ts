/** Which sources of a token let the SDK share streams between calls. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { GrpcTransport } from '../src/client/grpc/grpc-transport.js';
import { temporaryFolder } from '../src/env/testing/temporary-folder.js';
import { makeAuthorities } from '../src/ops/deploy/pki/authority.js';

test('only a token function can change the caller between calls, so a token file allows shared streams', async () => {
  const folder = temporaryFolder();
  for (const { path, text } of makeAuthorities(folder, 'test', { nowMs: Date.now(), lengthMs: 86_400_000 }))
    writeFileSync(path, text);
  const [ca, token] = [join(folder, 'client-ca.crt'), join(folder, 'token')];
  writeFileSync(token, 'a.b.c');
  const transports = [{ files: { ca, token } }, { files: { ca }, token: () => 'a.b.c' }].map(
    (options) => new GrpcTransport(options),
  );
  expect(transports.map(({ callersVary }) => callersVary)).toEqual([false, true]);
  for (const each of transports) await each.close();
});
