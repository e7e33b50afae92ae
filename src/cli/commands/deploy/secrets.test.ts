/** Tests that no command loses a secret of a deployment, and that the rotations of the manual pass `railkv deploy`. */
import { X509Certificate } from 'node:crypto';
import { appendFileSync, cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { EXIT } from '../../../proto/exit-codes.js';
import { namingFingerprint } from '../../../rules/orders/buyer-naming.js';
import { TrialSite } from '../../testing/trial-site.js';

const FILE = `cluster: { name: main, replicas: 1, sales: paid }
nodes: [{ id: n1, host: m1, peer: '192.0.2.1:7101', client: '192.0.2.1:7201', http: '192.0.2.1:7301' }]
services: { fares: fares }
web:
  publicUrl: https://tickets.example
  oidc: { issuer: 'https://id.example', clientId: tickets }
backup: { to: 's3://sales/main', keyFrom: keys/backup.key, credentialsFrom: 'env:S3_KEY' }
deploy:
  acceptDataLoss: true
  services: [{ host: m1, client: '192.0.2.1:7401', http: '192.0.2.1:7402' }]
  gateways: [{ host: m1, shop: '192.0.2.1:7500', http: '192.0.2.1:7502' }]
  bank: { host: m1, listen: '192.0.2.1:7600' }
  backup: { host: m1 }
`;
const A = 'site/authority';
const OTHER = `${'ab'.repeat(32)}\n`;

async function deployed() {
  const site = new TrialSite(FILE);
  const cert = (dir: string, ...args: string[]) => site.railkv(['cert', ...args, '--dir', site.path(dir)]);
  await cert('keys', 'backup');
  await site.deploy();
  const write = (name: string, text: string): void => writeFileSync(site.path(name), text);
  /** Expects a refusal that writes nothing, and returns its message. */
  const refusal = async (...options: string[]): Promise<string> => {
    const before = site.contents('site');
    const { code, stderr } = await site.run(...options);
    expect([code, site.contents('site')]).toEqual([EXIT.refused, before]);
    return stderr.replaceAll(/\s+/g, ' ');
  };
  /** Expects a refusal, and follows its advice to accept the change. */
  const accept = async (): Promise<string[]> => {
    const options = [...(await refusal()).matchAll(/--accept-secret ([\w-]+)/g)];
    await site.deploy(...options.flatMap(([option]) => option.split(' ')));
    await site.deploy();
    return options.map(([, name = '']) => name);
  };
  const copy = (name: string): string => site.read(`site/machines/m1/etc/${name}`);
  return { site, cert, write, refusal, accept, copy };
}

describe('railkv cert', () => {
  it('replaces no secret with a certificate, a token or a backup key, and does not advise --force', async () => {
    const { site, cert } = await deployed();
    await cert(A, 'backup');
    // Release 0.7 could leave a certificate beside a secret.
    for (const name of ['name', 'token'])
      cpSync(site.path(`${A}/operator.crt`), site.path(`${A}/${name}.crt`));
    const before = site.contents(A);
    for (const name of ['passenger', 'name', 'barcode', 'backup', 'token', 'client-ca', 'peer-ca'])
      for (const force of [[], ['--force']]) {
        const { code, stderr } = await cert(A, 'client', name, '--role', 'buyer', ...force);
        expect([name, code, stderr.includes('--force')]).toEqual([name, EXIT.refused, false]);
      }
    for (const name of Object.keys(before)) {
      const out = ['--out', site.path(`${A}/${name}`), '--force'];
      expect((await cert(A, 'token', 'a', '--role', 'buyer', ...out)).code, name).toBe(EXIT.refused);
    }
    expect(site.contents(A)).toEqual(before);
    cpSync(site.path(`${A}/operator.key`), site.path('other/backup.key'));
    expect((await cert('other', 'backup', '--rotate')).code).toBe(EXIT.usage);
  });

  it('replaces an earlier token, and the files of a corrupt or half renewed certificate', async () => {
    const { site, cert, write } = await deployed();
    const token = ['token', 'a', '--role', 'buyer', '--out', site.path('a.token'), '--force'];
    expect([(await cert(A, ...token)).code, (await cert(A, ...token)).code]).toEqual([0, 0]);
    const damages = [
      ['key', site.read(`${A}/n1.peer.key`)],
      ['key', ''],
      ['crt', 'half'],
    ] as const;
    for (const [file, text] of damages) {
      write(`${A}/operator.${file}`, text);
      expect((await cert(A, 'client', 'operator', '--role', 'operator', '--force')).code).toBe(0);
    }
  });

  it('keeps every signing key that --force replaces', async () => {
    const { site, cert, accept } = await deployed();
    const before = Object.values(site.contents(A));
    for (const _ of [1, 2]) {
      await cert(A, 'ca', '--cluster-name', 'main', '--force');
      expect((await cert(A, 'barcode', '--force')).stderr).toContain('barcode.key.replaced-');
    }
    expect(Object.values(site.contents(A))).toEqual(expect.arrayContaining(before));
    expect(await accept()).toEqual(['barcode', 'peer-ca', 'client-ca', 'token']);
  });
});

describe('railkv deploy', () => {
  it('refuses each corrupt secret, even if its change is accepted', async () => {
    const { site, write, refusal } = await deployed();
    const names = [
      'passenger.key',
      'name.key',
      'barcode.key',
      'session.keys',
      'bank.secret',
      'token.key',
      'token.pub',
      'peer-ca.key',
      'client-ca.crt',
    ];
    for (const path of [...names.map((name) => `${A}/${name}`), 'keys/backup.key']) {
      const good = site.read(path);
      for (const text of ['', '\0'.repeat(65), site.read(`${A}/operator.key`)]) {
        write(path, text);
        expect(await refusal()).toContain(`${path} is corrupt`);
      }
      write(path, good);
    }
    write(`${A}/passenger.key`, 'short');
    expect(await refusal('--accept-secret', 'passenger')).toContain('is corrupt');
  });

  it('accepts only the change that is named, and only once', async () => {
    const { site, write, refusal, accept, copy } = await deployed();
    write(`${A}/passenger.key`, OTHER);
    write('own.key', OTHER);
    site.edit('web:\n', 'web:\n  nameKey: own.key\n');
    expect(await refusal('--accept-secret', 'passenger', '--dry-run')).toContain('own.key has changed');
    expect(await accept()).toEqual(['passenger', 'name']);
    expect(copy('secrets/services.passengerKeyFrom')).toBe(OTHER);
    expect((await site.run('--accept-secret', 'passenger')).code).toBe(EXIT.usage);
  });

  it("compares with the machines' folders if release 0.7 wrote the record, and advises that copy", async () => {
    const { site, write, refusal, copy } = await deployed();
    const record = JSON.parse(site.read(`${A}/deployment.json`));
    write(`${A}/deployment.json`, JSON.stringify({ ...record, fingerprints: undefined }));
    write(`${A}/passenger.key`, OTHER);
    expect(await refusal()).toContain('machines/m1/etc/secrets/services.passengerKeyFrom');
    write(`${A}/passenger.key`, copy('secrets/services.passengerKeyFrom'));
    await site.deploy();
    expect(JSON.parse(site.read(`${A}/deployment.json`))).toEqual(record);
  });

  it.each([
    ['web.oidc.issuer', 'https://id.example', 'https://other.example'],
    ['web.oidc.subjectClaim', 'clientId:', 'subjectClaim: email, clientId:'],
    ['web.oidc.clientId', 'clientId: tickets', 'clientId: other'],
    ['web.nameKey', 'web:\n', "web:\n  nameKey: 'env:NAME_KEY'\n"],
  ])('refuses a change of %s, from which the names of buyers are derived', async (setting, from, to) => {
    const { site, refusal, accept } = await deployed();
    site.edit(from, to);
    expect(await refusal()).toContain(`${setting} has changed`);
    expect(await accept()).toEqual(['name']);
  });

  it.each([
    ['[north, south]', '[north]', '--trusted-agencies north'],
    [', trustedAgencies: [north, south]', '', '--no-trusted-agencies'],
    ['sales: paid', 'sales: notify', 'notify'],
  ])('refuses to replace "%s" with "%s" until the cluster has that change', async (from, to, command) => {
    const { site, refusal } = await deployed();
    site.edit('sales: paid', 'sales: paid, trustedAgencies: [north, south]');
    await site.deploy();
    site.edit(from, to);
    expect(await refusal()).toMatch(new RegExp(`railkv sales .*${command}.*--sales-changed`));
    await site.deploy('--sales-changed');
    await site.deploy();
    expect((await site.run('--sales-changed')).code).toBe(EXIT.usage);
  });

  it('believes the running cluster, and not --sales-changed', async () => {
    const { site, refusal } = await deployed();
    site.edit('sales: paid', 'sales: notify, trustedAgencies: [north]');
    site.cluster = { sales: 'paid' };
    expect(await refusal('--sales-changed')).toMatch(
      /railkv sales .*notify, and then repeat this command *$/,
    );
    site.cluster = { sales: 'notify' };
    expect((await site.deploy()).notes.join()).toContain('railkv sales --trusted-agencies north');
  });

  it('needs no option for a new issuer that the cluster has accepted', async () => {
    const { site, refusal } = await deployed();
    site.edit('https://id.example', 'https://login.example');
    site.cluster = { level: 33 };
    const [, buyerNaming = ''] = /railkv buyer naming .*--accept ([\w-]+)/.exec(await refusal()) ?? [];
    const { notes } = await site.deploy('--accept-secret', 'name', '--dry-run');
    expect(notes.join()).toContain(
      `refuse sign-ins until you run railkv buyer naming --accept ${buyerNaming}`,
    );
    site.cluster = { level: 33, buyerNaming };
    await site.deploy();
    const key = site.read(`${A}/name.key`).trim();
    expect(buyerNaming).toBe(
      namingFingerprint({ issuer: 'https://login.example', clientId: 'tickets' }, key),
    );
  });

  it('compares the sales mode with an earlier deployment that calls it told', async () => {
    const { site, refusal } = await deployed();
    const copies = globSync(site.path('**/machines/*/etc/cluster*.yaml'));
    expect(copies).not.toEqual([]);
    for (const copy of copies)
      writeFileSync(copy, readFileSync(copy, 'utf8').replace('sales: paid', 'sales: told'));
    expect(await refusal()).toMatch(/railkv sales .*paid.*--sales-changed/);
    site.edit('sales: paid', 'sales: notify');
    await site.deploy();
  });

  it('needs no option for the rotation of the CAs, the token key and the session key', async () => {
    const { site, cert, write, copy } = await deployed();
    await cert('new', 'ca', '--cluster-name', 'main');
    write('new/session.keys', OTHER);
    const files = ['peer-ca.crt', 'client-ca.crt', 'token.pub', 'session.keys'];
    cpSync(site.path(A), site.path('old'), { recursive: true });
    const step = async (...folders: string[]): Promise<void> => {
      for (const name of files)
        write(`${A}/${name}`, folders.map((each) => site.read(`${each}/${name}`)).join(''));
      await site.deploy();
    };
    await step('old', 'new');
    for (const name of ['peer-ca', 'client-ca', 'token'])
      write(`${A}/${name}.key`, site.read(`new/${name}.key`));
    await step('new', 'old');
    await step('new');
    expect([copy('certs/token.pub'), copy('secrets/web.sessionKeys')]).toEqual([
      site.read('new/token.pub'),
      OTHER,
    ]);
  });

  it('rotates the barcode key once its public key is listed', async () => {
    const { site, cert, write, refusal, accept, copy } = await deployed();
    await cert('new', 'barcode');
    write(`${A}/barcode.key`, site.read('new/barcode.key'));
    expect(await refusal('--accept-secret', 'barcode')).toContain('add the new entry to');
    appendFileSync(site.path(`${A}/barcode.pub`), site.read('new/barcode.pub'));
    expect(await accept()).toEqual(['barcode']);
    write(`${A}/barcode.pub`, site.read('new/barcode.pub'));
    await site.deploy();
    expect(copy('secrets/services.barcodeKeyFrom')).toBe(site.read('new/barcode.key'));
  });

  it('adds a backup key without an option, but removes one only with it', async () => {
    const { site, cert, write, accept } = await deployed();
    await cert('keys', 'backup', '--rotate');
    await site.deploy();
    write('keys/backup.key', site.read('keys/backup.key').split('\n')[0] ?? '');
    expect(await accept()).toEqual(['backup']);
  });

  it('issues its certificate again if that has another role or is corrupt', async () => {
    const { site, cert, write } = await deployed();
    const { stderr } = await cert(A, 'client', 'operator', '--role', 'reader', '--force');
    expect(stderr).toContain('belonged to operator operator');
    write(`${A}/n1.client.crt`, 'half');
    expect((await site.deploy()).credentials).toMatchObject([
      { name: 'certificate of n1', why: 'its files were corrupt or did not match' },
      { name: 'certificate of operator', why: 'it named the role reader instead of the role operator' },
    ]);
  });
});

it("railkv deploy refuses a gateway's key that belongs to another certificate", async () => {
  const { site, write, refusal } = await deployed();
  write('web.crt', site.read(`${A}/operator.crt`));
  write('web.key', site.read(`${A}/n1.client.key`));
  write('cluster.yaml', FILE.replace('web:\n', 'web:\n  cert: web.crt\n  key: web.key\n'));
  expect(await refusal()).toMatch(/web\.key is not the key of/);
  write('web.key', site.read(`${A}/operator.key`));
  await site.deploy();
});

it('railkv deploy issues a wildcard and an absolute name once, and keeps those certificates', async () => {
  const site = new TrialSite(
    FILE.replace(/^ *backup:.*\n/gm, '').replace(
      'deploy:\n',
      "deploy:\n  noBackup: true\n  certificateHosts: ['*.rail.example', nodes.example.]\n",
    ),
  );
  await site.deploy();
  const issued = site.read(`${A}/n1.client.crt`);
  expect(new X509Certificate(issued).subjectAltName).toContain('DNS:*.rail.example, DNS:nodes.example');
  await site.deploy();
  expect(site.read(`${A}/n1.client.crt`)).toBe(issued);
});
