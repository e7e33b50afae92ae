/** Tests the client of the identity provider against a provider that misbehaves, and the explanations of its failures. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import { expect, it, onTestFinished } from 'vitest';
import { IdentityProvider, newFlowSecrets, type OidcSettings } from './identity-provider.js';
import { failureOf } from './sign-in-failure.js';
import { testGateway } from './testing/test-shop.js';

// This replaces the global `Response`, as it does in a gateway.
getRequestListener(() => new Response());

const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

async function scene(settings: Partial<OidcSettings> = {}) {
  const secrets = newFlowSecrets();
  const provider = { slash: '', page: 'authorize', aheadS: 0, isDown: false, isSecretExpired: false };
  const server = createServer(({ url }, response) => {
    const send = (status: number, body: object, headers = {}): void =>
      void response
        .writeHead(status, { 'content-type': 'application/json', ...headers })
        .end(JSON.stringify(body));
    if (provider.isDown) return send(503, {});
    if (url !== '/realm/token')
      return send(200, {
        issuer: `${issuer}${provider.slash}`,
        authorization_endpoint: `${issuer}/${provider.page}`,
        token_endpoint: `${issuer}/token`,
      });
    if (provider.isSecretExpired)
      return send(
        401,
        { error: 'invalid_client', error_description: 'The secret has expired.' },
        { 'www-authenticate': 'Basic realm="idp"' },
      );
    const iat = Math.floor(Date.now() / 1_000) + provider.aheadS;
    const claims = {
      iss: issuer,
      aud: 'shop',
      sub: 'alice',
      nonce: secrets.nonce,
      iat,
      nbf: iat,
      exp: iat + 600,
    };
    send(200, {
      access_token: 'a',
      token_type: 'Bearer',
      id_token: `${part({ alg: 'RS256' })}.${part(claims)}.c2ln`,
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const issuer: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}/realm`;
  const { gateway, time, warnings } = testGateway();
  const client = new IdentityProvider(gateway, {
    issuer,
    clientId: 'shop',
    clientSecret: 'secret',
    scopes: [],
    require: [],
    nameKey: 'names',
    ...settings,
  });
  return {
    ...{ provider, time, warnings },
    begin: () => client.authorizationUrl(secrets, false),
    finish: () => client.account(`?code=c&state=${secrets.state}`, secrets).catch(failureOf),
  };
}

it.each([
  [{ isSecretExpired: true }, /^invalid_client: The secret has expired\.$/, 'clientSecretFrom'],
  [{ slash: '/' }, /the provider calls itself "http:.*\/realm\/"$/, 'web.oidc.issuer'],
  [{ aheadS: 200 }, /nbf differs from this machine's clock by \d+ s$/, 'web.oidc.clockTolerance'],
  [{ isDown: true }, /status 503 from http:.*openid-configuration$/, undefined],
])('explains the failure of a provider with %j', async (fault, why, next) => {
  const { provider, finish } = await scene();
  Object.assign(provider, fault);
  expect(await finish()).toEqual({
    why: expect.stringMatching(why),
    next: next && expect.stringContaining(next),
    isByVisitor: false,
  });
});

it('names the cause of a failed connection', async () => {
  const cause = Object.assign(new Error('unable to verify the first certificate'), {
    code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  });
  expect(await failureOf(new TypeError('fetch failed', { cause }))).toMatchObject({
    why: 'fetch failed: unable to verify the first certificate (UNABLE_TO_VERIFY_LEAF_SIGNATURE)',
    next: expect.stringContaining('NODE_EXTRA_CA_CERTS'),
  });
});

it.each([
  [45, {}],
  [200, { clockTolerance: 300_000 }],
])('accepts a provider whose clock is %i s ahead, with the settings %j', async (aheadS, settings) => {
  const { provider, finish } = await scene(settings);
  provider.aheadS = aheadS;
  expect(await finish()).toMatchObject({ subject: 'alice' });
});

it('follows an endpoint that has moved, and keeps the old metadata while the provider is down', async () => {
  const { provider, time, warnings, begin } = await scene();
  await begin();
  Object.assign(provider, { isDown: true, page: 'moved' });
  time.nowMs += 300_000;
  await begin();
  await expect.poll(() => warnings).toHaveLength(1);
  expect(await begin()).toContain('/authorize?');
  provider.isDown = false;
  time.nowMs += 300_000;
  await expect.poll(begin).toContain('/moved?');
});
