/** The readers of barcodes, tokens, certificates and cookies. A forged input that is accepted is a finding too. */
import { deepStrictEqual } from 'node:assert';
import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Context, Hono } from 'hono';
import { readToken } from '../../src/edge/identity/token.js';
import { formatWithdrawals, parseWithdrawals } from '../../src/edge/identity/withdrawals.js';
import { TlsFiles } from '../../src/env/tls-files.js';
import { makeAuthorities, makeNode } from '../../src/ops/deploy/pki/authority.js';
import { RailkvError } from '../../src/proto/errors.js';
import { principalOfNames } from '../../src/proto/principal.js';
import { EncryptedCookie } from '../../src/railway/web/identity/encrypted-cookie.js';
import { SignedCookie } from '../../src/railway/web/identity/signed-cookie.js';
import { BarcodeSigner, BarcodeVerifier } from '../../src/rules/orders/barcode.js';
import { testEnv } from '../../src/store/testing/world.js';
import { readKeyFile } from '../../src/text/text-file.js';
import { sample, type TargetFactory } from './target.js';

const NOW_MS = Date.parse('2027-01-01T00:00:00Z');
const isRailkvError = (error: unknown): boolean => error instanceof RailkvError;

const barcodes: TargetFactory = () => {
  const der = Buffer.from(`302e020100300506032b657004220420${'07'.repeat(32)}`, 'hex');
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  const pem = createPublicKey(key).export({ type: 'spki', format: 'pem' }).toString();
  const run = { line: '京沪', train: 'G1', date: '2026-12-02' };
  const order = { buyer: 'alice', orderId: 'order-1', createdMs: NOW_MS };
  const ticket = { run, ...order, ticket: 1, fromStation: 'VNP', toStation: 'AOH', class: 'second' };
  const code = new BarcodeSigner(key).sign(ticket);
  const verifier = new BarcodeVerifier(pem);
  const verify = (text: string): void => deepStrictEqual(verifier.verify(text).ticket ?? ticket, ticket);
  return {
    samples: [
      sample('text', code, (input) => verify(input.toString())),
      sample('content', Buffer.from(code.slice(4), 'base64url'), (input) =>
        verify(`RK1.${input.toString('base64url')}`),
      ),
      sample('public key', pem, (input) => new BarcodeVerifier(input.toString()).verify(code)),
    ],
    isRefusal: isRailkvError,
  };
};

/** Every signature counts as valid, so that the claims are reached. */
const tokens: TargetFactory = () => {
  const seconds = NOW_MS / 1_000;
  const claims = {
    sub: 'shop-1',
    role: 'shop',
    aud: ['main'],
    iat: seconds,
    nbf: seconds,
    exp: seconds + 60,
  };
  const [header, payload] = [JSON.stringify({ alg: 'EdDSA', typ: 'JWT', crit: [] }), JSON.stringify(claims)];
  const tokenOf = (...parts: (string | Buffer)[]): string =>
    [...parts, 'signature'].map((part) => Buffer.from(part).toString('base64url')).join('.');
  const read = (token: string): unknown => readToken(token, 'main', NOW_MS, () => true);
  const withdrawals = 'admin-2 2027-01-02T09:00:01Z\nkiosk-7 1969-12-31T00:00:00.20270103120000Z\n';
  return {
    samples: [
      sample('token', tokenOf(header, payload), (input) => read(input.toString())),
      sample('header', header, (input) => read(tokenOf(input, payload))),
      sample('claims', payload, (input) => read(tokenOf(header, input))),
      sample('prefixes', JSON.stringify({ ...claims, role: 'keys', prefixes: ['a/', 'b/'] }), (input) =>
        read(tokenOf(header, input)),
      ),
      sample('withdrawals', withdrawals, (input) => formatWithdrawals(parseWithdrawals(input.toString()))),
    ],
    isRefusal: (error) => isRailkvError(error) || /^Error: line \d+ is not/.test(String(error)),
  };
};

/** The keys are random, so a seed repeats the edits but not the bytes. */
const certificates: TargetFactory = (folder) => {
  const validity = { nowMs: NOW_MS, lengthMs: 86_400_000 };
  const texts = new Map<string, string>();
  for (const make of [
    () => makeAuthorities(folder, 'main', validity),
    () => makeNode(folder, 'n1', ['localhost'], validity),
  ])
    for (const { path, text } of make()) {
      writeFileSync(path, text);
      texts.set(path, String(text));
    }
  const [ca = '', cert = '', key = ''] = ['peer-ca.crt', 'n1.peer.crt', 'n1.peer.key'].map((name) =>
    join(folder, name),
  );
  function openWith(path: string, content: string | Buffer): void {
    writeFileSync(path, content);
    try {
      const files = new TlsFiles({
        ca,
        own: { cert, key },
        read: readKeyFile,
        nowMs: () => NOW_MS,
        hosts: ['localhost'],
        usages: ['server', 'client'],
        wrongHolder: ({ subjectAltName }) => (principalOfNames(subjectAltName) ? undefined : 'has no holder'),
      });
      files.report('peer');
    } finally {
      writeFileSync(path, texts.get(path) ?? '');
    }
  }
  const pemOf = (der: Buffer): string =>
    `-----BEGIN CERTIFICATE-----\n${der.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`;
  return {
    samples: [
      ...Object.entries({ ca, cert, key }).map(([name, path]) =>
        sample(`${name} as PEM`, texts.get(path) ?? '', (input) => openWith(path, input)),
      ),
      ...Object.entries({ ca, cert }).map(([name, path]) =>
        sample(`${name} as DER`, new X509Certificate(texts.get(path) ?? '').raw, (input) =>
          openWith(path, pemOf(input)),
        ),
      ),
    ],
    isRefusal: (error) => error instanceof Error && error.message.includes(folder),
  };
};

const cookies: TargetFactory = async () => {
  const keys = ['a'.repeat(64), 'b'.repeat(64)] as const;
  const gateway = { clock: testEnv().clock, publicUrl: 'https://shop.example' };
  const value = { buyer: 'alice', passengers: ['李雷'] };
  const kinds = {
    signed: new SignedCookie<typeof value>('railkv-session', keys, gateway),
    encrypted: new EncryptedCookie<typeof value>('railkv-draft', 1, keys, gateway.publicUrl),
  };
  const request = (cookie: string, handle: (context: Context) => Promise<unknown>) =>
    new Hono()
      .get('/', async (context) => {
        await handle(context);
        return context.body(null);
      })
      .onError((error) => Promise.reject(error))
      .request('/', { headers: { cookie } });
  const samples = Object.entries(kinds).map(async ([name, cookie]) => {
    const response = await request('', async (context) => cookie.set(context, value, 60_000));
    const header = `language=en; ${response.headers.getSetCookie()[0]?.split(';')[0]}`;
    // An HTTP parser lets no control character into a header.
    return sample(name, header, (input) =>
      request(input.toString('latin1').replace(/[^ -\xff]/g, ''), async (context) =>
        deepStrictEqual((await cookie.get(context)) ?? value, value),
      ),
    );
  });
  return { samples: await Promise.all(samples), isRefusal: () => false };
};

export const CREDENTIAL_TARGETS = { barcodes, tokens, certificates, cookies };
