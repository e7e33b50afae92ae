/** A client that is given the paths of its credentials follows their renewals. */
import { rmSync, writeFileSync } from 'node:fs';
import iconv from 'iconv-lite';
import { describe, expect, it } from 'vitest';
import type { CredentialPaths } from '../../src/client/index.js';
import { TICKETS } from '../../src/proto/services.js';
import { until } from '../until.js';
import { PKIS } from './company-pki.js';
import { attempt, ca, main, other, refusal, serve, transport, useListeners } from './listener.js';

function saved(name: string, content: string | Buffer): string {
  writeFileSync(main.path(name), content);
  return main.path(name);
}

async function clientOf(files: CredentialPaths) {
  const served = await serve();
  const reports: string[] = [];
  const client = transport({ files, onReloadError: ({ message }) => reports.push(message) });
  const caller = async (): Promise<string | undefined> => {
    await client.unary(served.address, TICKETS.getOrder, {}, attempt);
    return served.callers.at(-1)?.id;
  };
  return { served, reports, caller };
}

const withToken = (content: string | Buffer = main.token('first', 'buyer')) =>
  clientOf({ ca: saved('ca', ca()), token: saved('token', content) });

const certificateOf = (name: string, authority = main) => ({
  certificate: saved('certificate', authority.read(`${name}.crt`)),
  key: saved('key', authority.read(`${name}.key`)),
});

describe('a token file', () => {
  useListeners();

  it('is used by the first call after its renewal', async () => {
    const { caller, reports } = await withToken();
    expect(await caller()).toBe('first');
    saved('token', main.token('second', 'buyer'));
    expect(await caller()).toBe('second');
    expect(reports).toEqual([]);
  });

  it('may be written by any shell', async () => {
    const text = `${main.token('first', 'buyer')}\r\n`;
    for (const content of [`\ufeff${text}`, iconv.encode(text, 'utf-16'), iconv.encode(text, 'utf-16be')])
      expect(await (await withToken(content)).caller()).toBe('first');
  });

  it.each<[string, () => unknown, RegExp]>([
    ['empty', () => saved('token', ''), /token does not contain a complete token/],
    ['half written', () => saved('token', main.token('second', 'buyer').slice(0, -1)), /a complete token/],
    ['expired', () => saved('token', main.token('second', 'buyer', 1_000, 0)), /has already expired/],
    ['missing', () => rmSync(main.path('token')), /no such file.*token/],
  ])('that is %s is reported once, even to an idle client, and is not used', async (_, spoil, report) => {
    const { caller, reports } = await withToken();
    spoil();
    await until(() => reports.length > 0);
    expect(await caller()).toBe('first');
    saved('token', main.token('third', 'buyer'));
    expect(await caller()).toBe('third');
    expect(reports).toEqual([expect.stringMatching(report)]);
  });

  it('is named when its token has expired', async () => {
    const { caller, served } = await withToken();
    served.nowMs = () => Date.now() + 3_600_000;
    const error = await refusal(caller());
    expect(error).toMatch(/^TOKEN_EXPIRED: the token of first expired/);
    expect(error).toContain(main.path('token'));
  });
});

describe.each(PKIS)('certificate files from %s', (_name, Authority) => {
  useListeners(Authority);
  const withCertificate = () => clientOf({ ca: saved('ca', ca()), ...certificateOf('alice') });

  it.each<[string, () => unknown, RegExp]>([
    ['a certificate without its key', () => saved('certificate', main.read('olga.crt')), /is not the key of/],
    [
      'half a certificate',
      () => saved('certificate', main.read('alice.crt').slice(0, 200)),
      /certificate is incomplete/,
    ],
    ['an empty key', () => saved('key', ''), /key is incomplete/],
    ['half of a second CA', () => saved('ca', ca() + ca(other).slice(0, 200)), /ca is incomplete/],
    ['an expired certificate', () => certificateOf('old'), /expired at/],
    ["another cluster's certificate", () => certificateOf('alice', other), /was not signed by a CA/],
  ])('stay in use after a renewal with %s, until a valid one follows', async (_, spoil, report) => {
    const { caller, reports } = await withCertificate();
    expect(await caller()).toBe('alice');
    spoil();
    expect(await caller()).toBe('alice');
    saved('ca', ca());
    certificateOf('olga');
    expect(await caller()).toBe('olga');
    expect(reports).toEqual([expect.stringMatching(report)]);
  });
});

describe('a client', () => {
  useListeners();

  it('rejects paths that are missing, contradictory or secrets, without showing a secret', () => {
    const path = main.path('client-ca.crt');
    const token = main.token('first', 'buyer');
    expect(() => transport({ files: { ca: main.path('none') } })).toThrow(/unusable: .*no such file.*none/);
    expect(() => transport({ files: { token: saved('token', token) } })).toThrow(/unencrypted/);
    expect(() => transport({ files: { ca: path }, tls: { ca: ca() } })).toThrow('both tls and files.ca');
    expect(() => transport({ files: { ca: path, certificate: path } })).toThrow('pass both or neither');
    expect(() => transport({ files: { ca: path, token } })).toThrow(
      /^files.token is not the path of a file: pass contents in the options tls and token$/,
    );
  });
});
