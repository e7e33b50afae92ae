/** Tests a node's certificate files: invalid files at startup, and valid or invalid replacements later. */
import { chmodSync, writeFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { testEnv } from '../../src/edge/grpc/testing.js';
import { parseClusterConfig } from '../../src/ops/config/cluster-config.js';
import { CredentialFiles, credentialsOfNode } from '../../src/server/main/credential-files.js';
import type { TestAuthority } from './certificates.js';
import { PKIS } from './company-pki.js';

const authorities: TestAuthority[] = [];
afterEach(() => {
  for (const authority of authorities.splice(0)) authority.remove();
});

function open(of: TestAuthority, node = 'n1', says: string[] = [], clock = testEnv.clock): CredentialFiles {
  const config = parseClusterConfig(
    [
      'cluster: { name: main, replicas: 1 }',
      'security:',
      "  peer: { ca: peer-ca.crt, cert: '{node}.peer.crt', key: '{node}.peer.key' }",
      "  client: { ca: client-ca.crt, cert: '{node}.client.crt', key: '{node}.client.key' }",
      '  tokens: token.pub',
      'dataDirectory: data',
      'nodes:',
      '  - { id: n1, peer: 10.0.0.1:1, client: 10.0.0.1:2, http: 10.0.0.1:3 }',
    ].join('\n'),
    of.path('cluster.yaml'),
  );
  const say = (_: object, message: string): number => says.push(message);
  const log = { ...testEnv.log, info: say, warn: say, error: say };
  if (config.security === undefined) throw new Error('the file has a security section');
  return new CredentialFiles({ ...testEnv, log, clock }, credentialsOfNode(config, config.security, node));
}

describe.each(PKIS)('the credentials of a node, from %s,', (_, Authority) => {
  function authority(cluster = 'main'): TestAuthority {
    const made = new Authority(cluster).node('n1');
    authorities.push(made);
    return made;
  }

  it('stay unchanged if the peer CA has not signed the new certificate, until that CA is added', () => {
    const [main, next] = [authority(), authority()];
    const files = open(main);
    for (const name of ['n1.peer.crt', 'n1.peer.key']) writeFileSync(main.path(name), next.read(name));
    files.reload();
    expect(files.report().findings).toMatchObject([{ use: 'peer', state: 'refused' }]);
    expect(open(main).report().findings).toMatchObject([{ use: 'peer', state: 'faulty' }]);
    writeFileSync(main.path('peer-ca.crt'), main.read('peer-ca.crt') + next.read('peer-ca.crt'));
    files.reload();
    expect(files.peer.current.cert).toBe(next.read('n1.peer.crt'));
    expect(files.report().findings).toEqual([]);
  });

  it('are refused at startup if they are missing, mismatched, or belong to another node or cluster', () => {
    const main = authority();
    expect(() => open(main, 'n2')).toThrow(/n2\.peer\.crt/);
    writeFileSync(main.path('n2.peer.crt'), main.read('n1.peer.crt'));
    writeFileSync(main.path('n2.peer.key'), main.read('n1.peer.key'));
    expect(() => open(main, 'n2')).toThrow(
      /belongs to node n1 of cluster main, but this is node n2 of cluster main/,
    );
    expect(() => open(authority('other'))).toThrow(
      /belongs to node n1 of cluster other, but this is node n1/,
    );
    writeFileSync(main.path('n1.client.key'), main.read('n1.peer.key'));
    expect(() => open(main)).toThrow(/n1\.client\.key is not the key of .*n1\.client\.crt/);
  });

  it('are reloaded when the files change and are valid, and every user of them is notified', () => {
    const main = authority();
    const says: string[] = [];
    const files = open(main, 'n1', says);
    const before = files.peer.current.cert;
    const keys = files.tokenKeys();
    let told = 0;
    files.peer.onChange(() => {
      told += 1;
    });
    files.reload();
    expect(told).toBe(0);
    main.node('n1', 5);
    files.reload();
    expect(told).toBe(1);
    expect(files.peer.current.cert).not.toBe(before);
    expect(files.tokenKeys()).toBe(keys);
    writeFileSync(main.path('token.pub'), `${main.read('token.pub')}${authority().read('token.pub')}`);
    files.reload();
    expect(files.tokenKeys()).toHaveLength(2);
    expect(says).toContain('credentials reloaded; new connections use them');
  });

  it('stay unchanged if the new certificate lacks the address that the present one has', () => {
    const main = authority().node('n1', 10, ['10.0.0.1']);
    const says: string[] = [];
    const files = open(main, 'n1', says);
    const before = files.client.current.cert;
    main.node('n1', 10, ['127.0.0.1']);
    files.reload();
    expect(files.client.current.cert).toBe(before);
    expect(says).toContain('new credentials are invalid; keeping the old ones');
    main.node('n1', 10, ['10.0.0.1', 'rail.example']);
    files.reload();
    expect(files.client.current.cert).toBe(main.read('n1.client.crt'));
  });

  it('cause a warning if every user can read a key', () => {
    const main = authority();
    const says: string[] = [];
    chmodSync(main.path('n1.client.key'), 0o640);
    open(main, 'n1', says);
    expect(says).toEqual([]);
    chmodSync(main.path('n1.peer.key'), 0o644);
    open(main, 'n1', says);
    expect(says).toEqual(['every user of this machine can read a secret']);
  });

  it('stay unchanged while the new files are invalid, which is logged once', () => {
    const main = authority();
    const says: string[] = [];
    const files = open(main, 'n1', says);
    const before = files.peer.current.cert;
    writeFileSync(main.path('n1.peer.crt'), 'half a certificate');
    files.reload();
    files.reload();
    expect(files.peer.current.cert).toBe(before);
    expect(says).toEqual(['new credentials are invalid; keeping the old ones']);
    main.node('n1');
    files.reload();
    expect(files.peer.current.cert).toBe(main.read('n1.peer.crt'));
  });

  it('report their expiry date, and warn in the last third of their lifetime', () => {
    const main = authority().node('n1', 10);
    const says: string[] = [];
    const inAWeek = Object.create(testEnv.clock, { wallMs: { value: () => Date.now() + 7 * 86_400_000 } });
    const files = open(main, 'n1', says, inAWeek);
    files.start();
    files.stop();
    expect(files.report().certificates.map(({ use }) => use)).toEqual(['peer', 'client']);
    expect(says).toHaveLength(2);
    expect(says[0]).toMatch(/expires soon/);
  });
});
