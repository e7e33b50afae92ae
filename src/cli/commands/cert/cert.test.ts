import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { cpSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lacksProgram } from '../../../../test/prerequisites.js';
import { coversHost } from '../../../env/certificate-faults.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { principalOfNames } from '../../../proto/principal.js';
import { FakeTerminal, type Ran, runWith } from '../../testing/fakes.js';

const dir = temporaryFolder();

const at = (name: string): string => join(dir, name);
const cert = (name: string): X509Certificate => new X509Certificate(readFileSync(at(name)));

async function run(...args: string[]): Promise<Ran> {
  const terminal = new FakeTerminal();
  terminal.time = Date.now();
  return await runWith(['cert', ...args], {}, terminal);
}

describe('railkv cert', () => {
  it('creates two CAs and a token key, with secrets readable only by their owner', async () => {
    const ran = await run('ca', '--cluster-name', 'main', '--dir', dir);
    expect(ran.stdout).toMatch(/peer-ca\.crt {2}SHA-256 ([0-9A-F]{2}:){31}/);
    expect(ran.stderr).toContain(' next: create the certificates of each node');
    for (const name of ['peer-ca', 'client-ca']) {
      expect(cert(`${name}.crt`).ca).toBe(true);
      expect(statSync(at(`${name}.key`)).mode & 0o777).toBe(0o600);
    }
    expect(statSync(at('token.key')).mode & 0o777).toBe(0o600);
    expect(cert('peer-ca.crt').fingerprint256).not.toBe(cert('client-ca.crt').fingerprint256);
  });

  it('never overwrites a file without --force, and then writes none of the others', async () => {
    const before = readFileSync(at('token.key'), 'utf8');
    const ran = await run('ca', '--cluster-name', 'main', '--dir', dir);
    expect(ran.code).toBe(EXIT.refused);
    expect(ran.stderr).toMatch(/peer-ca\.key already exists, and nothing was written/);
    expect(readFileSync(at('token.key'), 'utf8')).toBe(before);
  });

  it('creates two certificates that name the node, each signed by its own CA', async () => {
    await run('node', 'n1', '--host', '10.0.0.1', 'n1.example', '2001:db8::7', '--dir', dir);
    const peer = cert('n1.peer.crt');
    const client = cert('n1.client.crt');
    expect(principalOfNames(peer.subjectAltName)).toEqual({ kind: 'node', cluster: 'main', node: 'n1' });
    expect(peer.checkIssued(cert('peer-ca.crt')) && peer.verify(cert('peer-ca.crt').publicKey)).toBe(true);
    expect(client.verify(cert('client-ca.crt').publicKey)).toBe(true);
    expect(peer.verify(cert('client-ca.crt').publicKey)).toBe(false);
    expect(client.checkIP('10.0.0.1')).toBe('10.0.0.1');
    expect(client.checkHost('n1.example')).toBe('n1.example');
    expect(client.subjectAltName).toContain('IP Address:2001:DB8:0:0:0:0:0:7');
  });

  it('accepts a wildcard, and drops the final dot of a name', async () => {
    await run('node', 'n5', '--host', '*.rail.example', 'n5.example.', '--dir', dir);
    expect(cert('n5.client.crt').subjectAltName).toContain('DNS:*.rail.example, DNS:n5.example');
    for (const host of ['a.rail.example', '*.rail.example', 'n5.example', 'n5.example.'])
      expect(coversHost(cert('n5.client.crt'), host), host).toBe(true);
  });

  it.skipIf(lacksProgram('openssl version'))('shows a certificate without a subject', async () => {
    const request = 'req -x509 -newkey ed25519 -nodes -subj / -addext subjectAltName=DNS:tickets.example';
    execFileSync('openssl', [...request.split(' '), '-keyout', at('bare.key'), '-out', at('bare.crt')], {
      stdio: 'ignore',
    });
    expect((await run('show', at('bare.crt'))).stdout).toMatch(/subject +-\nissuer +-\nnames +DNS:tickets/);
  });

  it.each([
    ['64:ff9b::10.0.0.1', '64:ff9b::a00:1'],
    ['::ffff:10.0.0.1', '::ffff:a00:1'],
    ['::10.0.0.1', '::a00:1'],
  ])('names the IPv6 address %s, which ends in dotted notation', async (host, same) => {
    await run('node', 'n6', '--host', host, '--dir', dir, '--force');
    expect(cert('n6.client.crt').checkIP(same)).toBe(same);
  });

  it.each([
    ['n7.client.crt', ['node', 'n7']],
    ['orders.crt', ['client', 'orders', '--role', 'service']],
  ])('keeps the addresses of %s in a renewal, unless --host is given', async (name, args) => {
    await run(...args, '--host', '10.0.0.7', 'rail.example', '2001:db8::7', '--dir', dir);
    const old = cert(name);
    await run(...args, '--dir', dir, '--force');
    expect(cert(name).serialNumber).not.toBe(old.serialNumber);
    expect(cert(name).subjectAltName).toBe(old.subjectAltName);
    await run(...args, '--host', '10.0.0.8', '--dir', dir, '--force');
    expect([cert(name).checkIP('10.0.0.7'), cert(name).checkIP('10.0.0.8')]).toEqual([undefined, '10.0.0.8']);
  });

  it.each([
    ['10.0.0.1:7201', 'leave the port out: 10.0.0.1'],
    ['[2001:db8::7]:7201', 'leave the port out: 2001:db8::7'],
    ['n1.example:7201', 'leave the port out: n1.example'],
    ['*.example', 'a wildcard'],
    ['n*.rail.example', 'a wildcard'],
    ['10.0.0.1.', 'give the address'],
    ['10.0.0', 'give the address that clients connect to, without the port'],
  ])('refuses --host %s, which no client could check', async (host, next) => {
    const ran = await run('node', 'n9', '--host', host, '--dir', dir);
    expect(ran.code).toBe(EXIT.usage);
    expect(ran.stderr).toContain(`'${host}' is not a valid IP address or host name`);
    expect(ran.stderr).toContain(next);
  });

  it.skipIf(lacksProgram('openssl version'))(
    'creates a caller certificate with its role, which openssl accepts only as a client certificate',
    async () => {
      await run('client', 'alice', '--role', 'buyer', '--dir', dir);
      expect(principalOfNames(cert('alice.crt').subjectAltName)).toMatchObject({
        role: 'buyer',
        caller: 'alice',
      });
      const verify = (purpose: string, file: string, ca: string): string =>
        execFileSync(
          'openssl',
          ['verify', '-x509_strict', '-purpose', purpose, '-CAfile', at(ca), at(file)],
          {
            encoding: 'utf8',
            stdio: ['ignore', 'pipe', 'pipe'],
          },
        );
      expect(verify('sslclient', 'alice.crt', 'client-ca.crt')).toContain('OK');
      expect(verify('sslserver', 'n1.client.crt', 'client-ca.crt')).toContain('OK');
      expect(() => verify('sslserver', 'alice.crt', 'client-ca.crt')).toThrow();
      expect(() => verify('sslclient', 'alice.crt', 'peer-ca.crt')).toThrow();
    },
  );

  it('never lets a certificate outlive its CA, and says when it shortens one', async () => {
    for (const args of [
      ['client', 'long', '--role', 'reader'],
      ['node', 'long'],
    ]) {
      expect((await run(...args, '--dir', dir)).stderr).not.toContain('its CA expires');
      expect((await run(...args, '--days', '9999', '--dir', dir, '--force')).stderr).toContain(
        'its CA expires',
      );
    }
    expect(cert('long.crt').validTo).toBe(cert('client-ca.crt').validTo);
  });

  it('shows what a file says, and exits 5 when it has expired', async () => {
    expect((await run('show', at('alice.crt'))).stdout).toMatch(
      /is +buyer alice of cluster main\n[\s\S]*89 days left/,
    );
    expect((await run('show', at('n1.peer.key'))).stdout).toContain('private key, ec; not shown');
    const terminal = new FakeTerminal();
    terminal.time = Date.now() + 91 * 86_400_000;
    const later = await runWith(['cert', 'show', at('alice.crt')], {}, terminal);
    expect(later).toMatchObject({ code: EXIT.attention, stdout: expect.stringContaining('EXPIRED') });
    expect((await run('show', '/dev/null')).code).toBe(EXIT.usage);
  });

  it.each(['pkcs8', 'sec1'] as const)('says that a %s key is encrypted', async (type) => {
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    writeFileSync(
      at('locked.pem'),
      privateKey.export({ type, format: 'pem', cipher: 'aes-256-cbc', passphrase: 'a test' }),
    );
    expect((await run('show', at('locked.pem'))).stdout).toContain('encrypted private key');
  });

  it("signs a token for the cluster that --cluster-name names, if the CA is not railkv's", async () => {
    cpSync(at('token.key'), at('company/token.key'));
    cpSync(at('n1.client.crt'), at('company/client-ca.crt'));
    const args = [
      'token',
      'bob',
      '--role',
      'buyer',
      '--dir',
      at('company'),
      '--out',
      at('company/bob.token'),
    ];
    expect((await run(...args)).stderr).toContain('--cluster-name');
    await run(...args, '--cluster-name', 'rail');
    expect((await run('show', at('company/bob.token'))).stdout).toContain('of cluster rail');
  });

  it("signs a token without the CA's key", async () => {
    for (const name of ['token.key', 'client-ca.crt']) cpSync(at(name), at(`signer/${name}`));
    await run('token', 'bob', '--role', 'seller', '--dir', at('signer'), '--out', at('signer/bob.token'));
    expect((await run('show', at('signer/bob.token'))).stdout).toContain('of cluster main');
  });

  it('prints a token, or writes it where only its owner reads it', async () => {
    const printed = await run('token', 'bob', '--role', 'seller', '--dir', dir);
    expect(printed.stdout.trim().split('.')).toHaveLength(3);
    const dashed = await run('token', 'bob', '--role', 'seller', '--dir', dir, '--out', '-');
    expect(dashed.stdout).toMatch(/^[\w-]+\.[\w-]+\.[\w-]+\n$/);
    const json = await run('token', 'bob', '--role', 'seller', '--dir', dir, '-o', 'json');
    expect(JSON.parse(json.stdout).token.split('.')).toHaveLength(printed.stdout.split('.').length);
    await run('token', 'bob', '--role', 'seller', '--for', '1h', '--dir', dir, '--out', at('bob.token'));
    expect(statSync(at('bob.token')).mode & 0o777).toBe(0o600);
    expect((await run('show', at('bob.token'))).stdout).toContain('token of seller bob of cluster main');
  });

  it('says what is missing', async () => {
    const ran = await run('node', 'n1', '--dir', at('nowhere'));
    expect(ran.stderr).toContain(`pass the directory of the cluster's CAs with --dir`);
    expect((await run('client', 'a b', '--role', 'buyer', '--dir', dir)).stderr).toContain(
      'not a valid caller name',
    );
    expect((await run('client', 'a', '--role', 'king', '--dir', dir)).code).toBe(EXIT.usage);
  });
});
