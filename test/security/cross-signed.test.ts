/** Compares the check of a certificate with a real TLS handshake, for bundles in which a CA has several certificates. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import { beforeAll, describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { TlsFiles } from '../../src/env/tls-files.js';
import { CompanyCa, lacksOpenssl, replaceFile } from './company-pki.js';

const read = (path: string): string => readFileSync(path, 'utf8');

async function handshakes(ca: string, cert: string, key: string): Promise<boolean> {
  const server = createServer({ cert, key }, (socket) => socket.on('error', () => {}));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const client = connect({ host: '127.0.0.1', port, ca, rejectUnauthorized: false });
  await once(client, 'secureConnect');
  client.destroy();
  server.close();
  return client.authorized;
}

describe.skipIf(lacksOpenssl)('the check of a certificate', () => {
  let directory: string;
  let pems: Record<string, string>;
  const at = (name: string): string => join(directory, name);
  const bundle = (names: string): string => names.replaceAll(/(\S+) ?/g, (_, name: string) => pems[name]!);

  beforeAll(() => {
    directory = temporaryFolder();
    const [root, other] = [new CompanyCa(directory, 'root'), new CompanyCa(directory, 'other')];
    const expired = new CompanyCa(directory, 'expired', { days: -1 });
    const issuing = root.intermediate('issuing');
    issuing.issue(at('own'), 'railkv://main/node/n1');
    pems = {
      leaf: read(at('own.crt')).replace(issuing.chain, ''),
      root: root.pem,
      other: other.pem,
      expired: expired.pem,
      issuing: issuing.pem,
      'old-issuing': root.crossSign(issuing, { days: -1 }),
      'issuing-by-other': other.crossSign(issuing),
      'issuing-by-expired': expired.crossSign(issuing, { days: 4_000 }),
      'root-by-other': other.crossSign(root),
      'root-by-expired': expired.crossSign(root),
      'other-without-newline': other.pem.trim(),
      'other-as-comment': other.pem.replaceAll(/^-|^\w/gm, '# $&'),
      'indented-root': root.pem.replaceAll(/^(?=.)/gm, '  '),
    };
  });

  it.each<[ca: string, sent: string, works: boolean]>([
    ['other', 'issuing root-by-other', true],
    ['other', 'root-by-other issuing', true],
    ['other', 'issuing root root-by-other', false],
    ['other root-by-other', 'issuing root', true],
    ['expired root', 'issuing root-by-expired', true],
    ['expired root', 'issuing issuing-by-expired', true],
    ['expired root', 'issuing-by-expired issuing', false],
    ['root', 'issuing issuing-by-other', true],
    ['root', 'issuing-by-other issuing', false],
    ['root', 'old-issuing issuing', true],
    ['root old-issuing', 'issuing', false],
    ['root old-issuing issuing', '', true],
    ['root issuing-by-other', 'issuing', false],
    ['other issuing', 'root-by-other', false],
    ['other-without-newline root', 'issuing', false],
    ['other-as-comment root', 'issuing', true],
    ['other indented-root', 'issuing', false],
  ])('agrees with TLS if the CA file is "%s" and the chain is "%s"', async (ca, sent, works) => {
    const own = { cert: at('own.crt'), key: at('own.key') };
    replaceFile(at('ca.crt'), bundle(ca));
    replaceFile(own.cert, bundle(`leaf ${sent}`));
    const { findings, certificates } = new TlsFiles({ ca: at('ca.crt'), own, read, nowMs: Date.now }).report(
      'peer',
    );
    const passes =
      findings.every(({ state }) => state !== 'faulty') && certificates[0]!.notAfterMs > Date.now();
    const handshake = await handshakes(bundle(ca), read(own.cert), read(own.key));
    expect({ passes, handshake }).toEqual({ passes: works, handshake: works });
  });
});
