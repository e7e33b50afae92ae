/** Tests the checks of certificates and CA files with a company's PKI, and the report that results from them. */
import { createPrivateKey } from 'node:crypto';
import { Registry } from 'prom-client';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { runWith } from '../../src/cli/testing/fakes.js';
import { connectionHint } from '../../src/client/grpc/channel-credentials.js';
import { GrpcTransport } from '../../src/client/grpc/grpc-transport.js';
import type { SecurityOptions } from '../../src/client/options.js';
import { testEnv } from '../../src/edge/grpc/testing.js';
import { registerCredentialMetrics } from '../../src/edge/http/credential-metrics.js';
import { PublicCertificate } from '../../src/edge/http/public-certificate.js';
import { CredentialFiles } from '../../src/server/main/credential-files.js';
import { readKeyFile } from '../../src/text/text-file.js';
import {
  CompanyAuthority,
  type CompanyCa,
  type LeafTerms,
  lacksOpenssl,
  replaceFile,
} from './company-pki.js';

const DAY_MS = 86_400_000;
const SERVICE = 'railkv://main/service/s1';

describe.skipIf(lacksOpenssl)("a process with a company's certificate", () => {
  let pki: CompanyAuthority;
  let root: CompanyCa;
  let foreign: CompanyCa;
  let tokenKeys: string;
  let aheadMs: number;
  let logged: string[];
  const say = (fields: object, message: string): number =>
    logged.push(`${message} ${JSON.stringify(fields)}`);
  const env = {
    ...testEnv,
    clock: { ...testEnv.clock, wallMs: () => Date.now() + aheadMs },
    log: { ...testEnv.log, info: say, warn: say, error: say },
  };

  const issue = (terms: LeafTerms = {}, by = pki.issuing.client, uri = SERVICE): void =>
    by.issue(pki.path('s1'), uri, terms);
  const write = (name: string, text: string): void => replaceFile(pki.path(name), text);
  const own = () => ({ cert: pki.path('s1.crt'), key: pki.path('s1.key') });
  const leaf = (): string => pki.read('s1.crt').replace(pki.issuing.client.chain, '');
  const encryptKey = (): void => {
    const options = { type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' } as const;
    write('s1.key', createPrivateKey(pki.read('s1.key')).export(options).toString());
  };
  const findings = (files: Pick<CredentialFiles, 'report'>): string[] =>
    files.report().findings.map(({ state, why }) => `${state}: ${why}`);

  function open(): CredentialFiles {
    const files = new CredentialFiles(env, {
      client: { ca: pki.path('client-ca.crt'), ...own() },
      use: 'service',
      usages: ['server', 'client'],
      caller: { role: 'service', cluster: 'main' },
      address: '127.0.0.1:1',
      tokens: pki.path('token.pub'),
      namedIn: '',
      renewal: '',
    });
    files.start();
    files.stop();
    return files;
  }

  beforeAll(() => {
    pki = new CompanyAuthority();
    [root, foreign, tokenKeys] = [pki.roots.client, pki.roots.peer, pki.read('token.pub')];
  });
  afterAll(() => pki.remove());
  beforeEach(() => {
    [aheadMs, logged] = [0, []];
    write('client-ca.crt', root.pem);
    write('token.pub', tokenKeys);
    issue();
  });

  it.each<[string, () => void, RegExp]>([
    ['has expired', () => issue({ days: -1 }), /s1.crt expired at/],
    ['has an expired CA', () => issue({}, root.intermediate('old', { days: -1 })), /CA CN=old in the chain/],
    ['is from another CA', () => issue({}, foreign), /was not signed by a CA in/],
    ['lacks its intermediate CA', () => write('s1.crt', leaf()), /intermediate CAs after the certificate/],
    [
      'has too long a chain',
      () => issue({}, root.intermediate('last', { pathLength: 0 }).intermediate('more')),
      /CN=last does not allow/,
    ],
    ['is in the wrong order', () => write('s1.crt', pki.issuing.client.chain + leaf()), /wrong order/],
    ['is for another host', () => issue({ hosts: ['rail.example'] }), /not valid for 127.0.0.1/],
    ['is only for servers', () => issue({ usages: 'serverAuth' }), /client authentication/],
    ['has another role', () => issue({}, root, 'railkv://main/operator/s1'), /needs the role service/],
    ['has an encrypted key', encryptKey, /s1.key is encrypted/],
  ])('refuses a renewal that %s, until a good one follows', (_, deliver, why) => {
    const files = open();
    const before = files.client.current;
    deliver();
    files.reload();
    files.reload();
    expect(files.client.current).toBe(before);
    expect(files.report().findings).toMatchObject([{ state: 'refused', why: expect.stringMatching(why) }]);
    expect(logged).toEqual([expect.stringMatching(why)]);
    issue();
    files.reload();
    expect(files.client.current.cert).toBe(pki.read('s1.crt'));
    expect(findings(files)).toEqual([]);
  });

  it('takes a refused certificate once its CA is added, or once it has become valid', () => {
    const files = open();
    issue({ fromDays: 1 }, foreign);
    files.reload();
    write('client-ca.crt', root.pem + foreign.pem);
    files.reload();
    expect(findings(files)).toEqual([expect.stringMatching(/^refused: .*is not valid before/)]);
    aheadMs = 2 * DAY_MS;
    files.reload();
    expect(files.client.current.cert).toBe(pki.read('s1.crt'));
  });

  it('removes a CA although the certificate is refused, and reports that it has lost its own CA', () => {
    const files = open();
    write('s1.crt', 'half a certificate');
    write('client-ca.crt', foreign.pem);
    files.reload();
    expect(files.client.current.ca).toBe(foreign.pem);
    expect(findings(files)).toEqual([
      expect.stringMatching(/^refused/),
      expect.stringMatching(/^faulty: .*not signed/),
    ]);
  });

  it('keeps its CAs if the new file is truncated or has only an intermediate, and warns of those at the start', () => {
    for (const [text, why] of [
      [root.pem + foreign.pem.slice(0, 99), 'is incomplete'],
      [pki.issuing.client.pem, 'contains no root CA'],
    ] as const) {
      write('client-ca.crt', root.pem);
      const files = open();
      write('client-ca.crt', text);
      files.reload();
      expect(files.client.current.ca).toBe(root.pem);
      expect(findings(files)).toEqual([expect.stringMatching(`^refused: .*${why}`)]);
      expect(findings(open())[0]).toMatch(new RegExp(`^faulty: .*${why}`));
    }
  });

  it('starts and renews with a certificate from a CA that only its clients trust', () => {
    issue({}, foreign);
    const files = open();
    expect(logged).toEqual([expect.stringMatching(/fails a check.*not signed by a CA/)]);
    issue({}, foreign);
    files.reload();
    expect(files.client.current.cert).toBe(pki.read('s1.crt'));
    issue({ days: -1 }, foreign);
    files.reload();
    expect(findings(files)).toEqual([
      expect.stringMatching(/^refused: .*expired/),
      expect.stringMatching(/^doubtful/),
    ]);
  });

  it('reports the earliest expiry of its chain, a revocation list and refused lists, also as metrics', async () => {
    issue({}, root.intermediate('short', { days: 3.5, fromDays: -10 }));
    write('client-ca.crt', root.pem + root.revocationList());
    const files = open();
    expect(logged).toEqual([
      expect.stringMatching(/is ignored.*revocation list.*railkv cert withdraw/),
      expect.stringMatching(/expires soon: renew the CA.*CN=short.*"daysLeft":3/),
    ]);
    write('token.pub', '');
    files.reload();
    const registry = new Registry();
    registerCredentialMetrics(registry, () => files.report());
    const metrics = await registry.metrics();
    const [{ notAfterMs = 0 } = {}] = files.report().certificates;
    expect(metrics).toContain(
      `railkv_certificate_expiry_timestamp_seconds{use="service"} ${notAfterMs / 1_000}`,
    );
    expect(metrics).toContain('railkv_credential_findings{use="service",state="ignored"} 1');
    expect(metrics).toContain('railkv_credential_findings{use="tokens",state="refused"} 1');
    expect(metrics).toContain('railkv_withdrawn_holders 0');
    const shown = await runWith(['cert', 'show', pki.path('s1.crt')]);
    expect(shown.stdout).toContain(`chain until ${new Date(notAfterMs).toISOString()}`);
  });

  it('checks a public certificate only for its key, dates and host', () => {
    const files = new PublicCertificate(env, {
      use: 'https',
      own: own(),
      hosts: ['127.0.0.1'],
      read: readKeyFile,
    });
    for (const terms of [{ days: -1 }, { hosts: ['rail.example'] }]) {
      issue(terms);
      files.reload();
      expect(findings(files)).toEqual([expect.stringMatching(/^refused/)]);
    }
    issue({}, foreign);
    files.reload();
    expect(files.current.cert).toBe(pki.read('s1.crt'));
  });

  it('is told by the SDK and the CLI what is wrong with its files', async () => {
    const warnings = (security: SecurityOptions): string[] => {
      const reports: string[] = [];
      void new GrpcTransport({ ...security, onReloadError: ({ message }) => reports.push(message) }).close();
      return reports;
    };
    const files = { ca: pki.path('client-ca.crt'), certificate: own().cert, key: own().key };
    const tls = () => ({ ca: root.pem, certificate: pki.read('s1.crt'), key: pki.read('s1.key') });
    expect(warnings({ files })).toEqual([]);
    write('s1.crt', root.intermediate('rsa', { rsa: true }).pem + leaf());
    for (const security of [{ files }, { tls: tls() }])
      expect(warnings(security)).toEqual([expect.stringContaining('wrong order')]);
    encryptKey();
    for (const security of [{ files }, { tls: tls() }])
      expect(() => warnings(security)).toThrow('is encrypted');
    expect((await runWith(['cert', 'show', own().key])).stdout).toContain('encrypted private key');
    write('client-ca.crt', pki.issuing.client.pem);
    expect(warnings({ files: { ca: files.ca } })).toEqual([expect.stringContaining('contains no root CA')]);
    expect(connectionHint('Error: certificate is not yet valid', true)).toContain('is not valid yet');
  });
});
