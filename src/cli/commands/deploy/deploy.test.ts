/** Tests the folders that `railkv deploy` writes. It contacts no machine, so the addresses are from a range for documentation. */
import { X509Certificate } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { newBackupKey } from '../../../ops/backup/continuous/encryption.js';
import { filesIn } from '../../../ops/deploy/folder-files.js';
import { recordWithdrawal, withdrawalsIn } from '../../../ops/deploy/pki/withdraw.js';
import { brandOf, shopUrlOf } from '../../../ops/launch/brand.js';
import { readClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { DAY_MS } from '../../../rules/dates.js';
import { sampleCluster } from '../../testing/samples.js';
import { TrialSite } from '../../testing/trial-site.js';

const node = (id: string, at: number, port = 1): string =>
  `  - { id: ${id}, host: m${at}, peer: '192.0.2.${at}:710${port}', client: '192.0.2.${at}:720${port}', http: '192.0.2.${at}:730${port}' }\n`;

const FILE = `cluster: { name: main, sales: paid }
nodes:
${node('n1', 1)}${node('n2', 2)}${node('n3', 3)}services:
  fares: fares
  mail: { server: 'smtps://railkv@mail.example', from: 'tickets@rail.example', passwordFrom: mail.password }
web:
  publicUrl: https://tickets.example
  consoleUrl: https://console.example
  staffUrl: https://staff.example
  oidc: { issuer: 'https://id.example', clientId: tickets, clientSecretFrom: 'env:OIDC_SECRET' }
deploy:
  services:
    - { host: s1, client: '192.0.2.7:7401', http: '192.0.2.7:7402' }
    - { host: s2, client: '192.0.2.8:7401', http: '192.0.2.8:7402' }
  gateways:
    - { host: w1, shop: '0.0.0.0:7500', http: '192.0.2.11:7502' }
    - { host: w2, console: '192.0.2.12:7501', staff: '192.0.2.12:7503', http: '192.0.2.12:7502' }
  bank: { host: b1, listen: '192.0.2.9:7600' }
  snapshots: { host: b1 }
`;

describe('railkv deploy', () => {
  it('distributes a withdrawal to every listener, and renews its own certificate if that was withdrawn', async () => {
    const site = new TrialSite(FILE);
    await site.deploy();
    const before = site.read('site/operator/certs/operator.crt');
    recordWithdrawal(site.path('site/authority'), 'operator', site.nowMs, false);
    await site.deploy();
    for (const folder of [
      'operator',
      ...['m1', 's2', 'w1', 'w2'].map((machine) => `machines/${machine}/etc`),
    ])
      expect(site.read(`site/${folder}/certs/withdrawn.txt`)).toMatch(/^operator \S+\n$/);
    const fromMs = withdrawalsIn(site.path('site/authority')).get('operator')?.atMs ?? 0;
    const isRefused = (text: string): boolean => Date.parse(new X509Certificate(text).validFrom) < fromMs;
    expect([before, site.read('site/operator/certs/operator.crt')].map(isRefused)).toEqual([true, false]);
    const path = site.path('site/authority/withdrawn.txt');
    for (const lose of [() => rmSync(path), () => writeFileSync(path, '')]) {
      lose();
      await site.deploy();
      expect(site.read('site/machines/m1/etc/certs/withdrawn.txt')).toMatch(/^operator 20\S+\n$/);
    }
    recordWithdrawal(site.path('site/authority'), 'operator', site.nowMs, true);
    await site.deploy();
    expect(site.read('site/machines/m1/etc/certs/withdrawn.txt')).toMatch(/^operator 1969\S+\n$/);
  });

  it('refuses a new deployment without a backup unless it says so, and keeps deploying an existing one', async () => {
    const site = new TrialSite(FILE.replace('snapshots: { host: b1 }', 'acceptDataLoss: true'));
    await expect(site.deploy()).rejects.toThrow(/no machine backs the cluster up.*deploy\.noBackup/);
    expect(existsSync(site.path('site'))).toBe(false);
    site.edit('acceptDataLoss: true', 'noBackup: true\n  snapshots: { host: b1 }');
    await expect(site.deploy()).rejects.toThrow('contradicts');
    site.edit('\n  snapshots: { host: b1 }', '');
    expect((await site.deploy()).notes.join()).not.toContain('backs the cluster up');
    site.edit('  noBackup: true\n', '');
    expect((await site.deploy()).notes.join()).toContain('no machine backs the cluster up');
  });

  it('lets the archive job keep a single copy only if the file says so', async () => {
    const site = new TrialSite(`${FILE}  archive: { host: b1 }\n`);
    const command = (): string | undefined =>
      /^ExecStart=.*/m.exec(site.read('site/machines/b1/units/railkv-archive.service'))?.[0];
    expect((await site.deploy()).notes.join()).toContain('another disk is mounted at');
    expect(command()).toContain(' --copy /var/backups/railkv/archive-copy ');
    site.edit('archive: { host: b1 }', 'archive: { host: b1, singleCopy: true }');
    expect((await site.deploy()).notes.join()).not.toContain('another disk');
    expect(command()).toMatch(/railkv\/archive --single-copy --keep/);
  });

  it('serves clients that reach the cluster through other addresses', async () => {
    const site = new TrialSite(FILE);
    await site.deploy();
    site.edit("7600' }", "7600', publicUrl: 'http://localhost:7600' }\n  certificateHosts: [localhost]");
    await site.deploy();
    for (const path of ['m1/etc/certs/n1.client.crt', 's1/etc/certs/services-s1.crt'])
      expect(new X509Certificate(site.read(`site/machines/${path}`)).checkHost('localhost')).toBeDefined();
    expect(site.read('site/machines/b1/etc/bank.env')).toContain('--public-url http://localhost:7600 ');
    site.edit('[localhost]', '[localhost:7201]');
    await expect(site.deploy()).rejects.toThrow('without a port');
  });

  it('gives each machine only the secrets of its roles, and a certificate for its own address', async () => {
    const site = new TrialSite(FILE);
    const report = await site.deploy();
    const secretsOf = (machine: string): string[] =>
      filesIn(site.path(`site/machines/${machine}/etc`)).filter(
        (path) =>
          /key|secret/i.test(path) &&
          (statSync(site.path(`site/machines/${machine}/etc/${path}`)).mode & 0o077) === 0,
      );
    expect(secretsOf('m2')).toEqual(['certs/n2.client.key', 'certs/n2.peer.key']);
    expect(secretsOf('s2')).toEqual([
      'certs/services-s2.key',
      ...['bank.secret', 'barcodeKeyFrom', 'mail.passwordFrom', 'passengerKeyFrom'].map(
        (key) => `secrets/services.${key}`,
      ),
    ]);
    expect(secretsOf('w1')).toEqual(['certs/shop-w1.key', 'secrets/web.nameKey', 'secrets/web.sessionKeys']);
    expect(secretsOf('w2')).toEqual(['certs/console-w2.key', 'secrets/web.sessionKeys']);
    const everything = Object.values(site.contents('site/machines')).join();
    for (const key of ['peer-ca.key', 'client-ca.key', 'token.key', 'operator.key'])
      expect(everything).not.toContain(site.read(`site/authority/${key}`));
    expect(statSync(site.path('site/machines/m1')).mode & 0o777).toBe(0o700);

    const certificate = (path: string) => new X509Certificate(site.read(`site/machines/${path}`));
    expect(certificate('m2/etc/certs/n2.client.crt').checkIP('192.0.2.2')).toBeDefined();
    expect(certificate('s2/etc/certs/services-s2.crt').checkIP('192.0.2.8')).toBeDefined();
    expect(certificate('w1/etc/certs/shop-w1.crt').checkHost('tickets.example')).toBeDefined();
    const configOf = (machine: string) =>
      readClusterFile(site.path(`site/machines/${machine}/etc/cluster.yaml`)).config;
    expect(configOf('m1')).toMatchObject({
      services: undefined,
      web: undefined,
      dataDirectory: '/var/lib/railkv',
    });
    expect(configOf('s2').services).toMatchObject({ clusterId: report.clusterId, client: '192.0.2.8:7401' });
    expect(configOf('w2').web).toMatchObject({
      console: '192.0.2.12:7501',
      consoleCert: 'certs/console-w2.crt',
      staff: '192.0.2.12:7503',
      barcodeKeys: 'certs/barcode.pub',
    });
    expect(configOf('w1').web?.staff).toBeUndefined();
    expect(site.read('site/machines/w2/etc/web.env')).toBe('OPTIONS=--only console staff\n');
    expect(site.read('site/machines/w2/etc/certs/barcode.pub')).toBe(site.read('site/authority/barcode.pub'));
    expect(site.read('site/machines/b1/etc/secrets/bank.secret')).toBe(
      site.read('site/machines/s1/etc/secrets/services.bank.secret'),
    );
    expect(report.ports).toContainEqual({
      machine: 'm3',
      host: '192.0.2.3',
      port: 7101,
      serves: 'n3 Raft',
      from: 'nodes',
    });
    expect(report.notes).toContain('w1 needs OIDC_SECRET in /etc/railkv/secrets.env, with mode 0600');
  });

  it('changes nothing in a second run, and in a dry run lists what a real run then changes', async () => {
    const site = new TrialSite(FILE);
    expect(await site.deploy('--dry-run')).toMatchObject({ clusterId: null });
    expect(existsSync(site.path('site'))).toBe(false);
    await site.deploy();
    const before = site.contents('site');
    site.nowMs += 60_000;
    await site.deploy();
    site.edit('192.0.2.8:7401', '192.0.2.18:7401');
    const planned = await site.deploy('--dry-run');
    expect(site.contents('site')).toEqual(before);
    expect(planned.credentials).toEqual([
      { name: 'certificate of services-s2', change: 'renewed', why: 'it was not valid for 192.0.2.18' },
    ]);
    expect((await site.deploy()).machines).toEqual(planned.machines);
  });

  it('renews certificates as they age, keeps every other secret, and withdraws the initial data after a day', async () => {
    const site = new TrialSite(FILE);
    const { clusterId } = await site.deploy();
    const before = site.contents('site/authority');
    site.nowMs += 2 * DAY_MS;
    expect(await site.deploy()).toMatchObject({ clusterId, credentials: [] });
    expect(filesIn(site.path('site/machines')).filter((path) => /data\/|\.token$/.test(path))).toEqual([]);
    site.nowMs += 250 * DAY_MS;
    await site.deploy();
    const after = site.contents('site/authority');
    expect(Object.keys(before).filter((name) => before[name] === after[name])).toEqual([
      ...[
        'bank.secret',
        'barcode.key',
        'barcode.pub',
        'client-ca.crt',
        'client-ca.key',
        'deployment.json',
        'name.key',
      ],
      ...['passenger.key', 'peer-ca.crt', 'peer-ca.key', 'session.keys', 'token.key', 'token.pub'],
    ]);
    expect(new X509Certificate(after['n1.client.crt'] ?? '').checkIP('192.0.2.1')).toBeDefined();
  });

  it('keeps the further addresses of a certificate in a renewal, unless its process has moved', async () => {
    const site = new TrialSite(FILE);
    await site.deploy();
    const hosts = ['--host', '192.0.2.1', '--host', 'tickets.internal'];
    await site.railkv(['cert', 'node', 'n1', ...hosts, '--force', '--dir', site.path('site/authority')]);
    const names = () =>
      new X509Certificate(site.read('site/machines/m1/etc/certs/n1.client.crt')).subjectAltName;
    await site.deploy('--renew');
    expect(names()).toContain('tickets.internal');
    site.edit("client: '192.0.2.1:", "client: '192.0.2.101:");
    await site.deploy();
    expect(names()).not.toContain('tickets.internal');
  });

  it('refuses to issue certificates with a CA that has expired', async () => {
    const site = new TrialSite(FILE);
    await site.deploy();
    const before = site.contents('site');
    site.nowMs += 3_651 * DAY_MS;
    expect((await site.run()).stderr).toMatch(/CA in .* expired/);
    expect(site.contents('site')).toEqual(before);
  });

  it("gives the services and the gateways the brand with its logo, and the services the shop's address", async () => {
    const site = new TrialSite(`${FILE}brand: { name: Coast Rail, logo: logo.svg }\n`);
    writeFileSync(site.path('logo.svg'), '<svg/>');
    await site.deploy();
    const fileOf = (machine: string) =>
      readClusterFile(site.path(`site/machines/${machine}/etc/cluster.yaml`));
    for (const machine of ['s1', 'w1'])
      expect(brandOf(fileOf(machine))).toMatchObject({
        name: { zh: 'Coast Rail' },
        logo: { contentType: 'image/svg+xml' },
      });
    expect([shopUrlOf(fileOf('s1')), brandOf(fileOf('m1'))]).toEqual(['https://tickets.example', undefined]);
  });

  it('gives a copied file a name that is one word of a command line', async () => {
    const site = new TrialSite(`${FILE}  timetable: { host: b1, feed: 'feed.v2 (final)', days: 3 }\n`);
    writeFileSync(site.path('feed.v2 (final)'), '');
    await site.deploy();
    expect(site.read('site/machines/b1/etc/timetable.env')).toMatch(/^OPTIONS=\S+ --days 3 /);
  });

  it('issues new certificates only once a new CA is the first in its file', async () => {
    const site = new TrialSite(FILE);
    await site.deploy();
    await site.railkv(['cert', 'ca', '--cluster-name', 'main', '--dir', site.path('new')]);
    const [old, fresh] = [site.read('site/authority/client-ca.crt'), site.read('new/client-ca.crt')];
    writeFileSync(site.path('site/authority/client-ca.crt'), old + fresh);
    expect(await site.deploy()).toMatchObject({ credentials: [] });
    expect(site.read('site/machines/w1/etc/certs/client-ca.crt')).toBe(old + fresh);
    writeFileSync(site.path('site/authority/client-ca.crt'), fresh + old);
    cpSync(site.path('new/client-ca.key'), site.path('site/authority/client-ca.key'));
    await site.deploy();
    const certificate = new X509Certificate(site.read('site/machines/w1/etc/certs/shop-w1.crt'));
    expect(certificate.verify(new X509Certificate(fresh).publicKey)).toBe(true);
  });

  it('gives each further service process and gateway of a machine its own unit, cluster file and certificate', async () => {
    const site = new TrialSite(FILE);
    site.edit(
      "s2, client: '192.0.2.8:7401', http: '192.0.2.8:7402'",
      "s1, client: '192.0.2.7:7411', http: '192.0.2.7:7412'",
    );
    site.edit('  fares: fares\n', "$&  payments: { provider: sandbox, listen: '0.0.0.0:7403' }\n");
    site.edit('  bank:', "    - { host: w1, shop: '0.0.0.0:7510', http: '192.0.2.11:7512' }\n$&");
    await site.deploy();
    const configOf = (path: string) => readClusterFile(site.path(`site/machines/${path}`)).config;
    expect(
      ['cluster', 'cluster-2']
        .map((name) => configOf(`s1/etc/${name}.yaml`).services)
        .map((each) => [each?.client, each?.payments?.listen]),
    ).toEqual([
      ['192.0.2.7:7401', '0.0.0.0:7403'],
      ['192.0.2.7:7411', undefined],
    ]);
    expect(configOf('w1/etc/cluster-2.yaml').web).toMatchObject({
      shop: '0.0.0.0:7510',
      shopCert: 'certs/shop2-w1.crt',
    });
    expect(site.read('site/machines/w1/units/railkv-web-2.service')).toMatch(
      /web-2\.env[\s\S]*--config \S+cluster-2\.yaml/,
    );
  });

  it('accepts the same wildcard address for the metrics of nodes on different machines', async () => {
    const site = new TrialSite(FILE.replaceAll(/192\.0\.2\.\d:7301/g, '0.0.0.0:7301'));
    expect(await site.run()).toMatchObject({ code: EXIT.ok });
  });

  it("gives the backup's section and secrets only to its machine", async () => {
    const site = new TrialSite(
      `${FILE}  backup: { host: b2 }\nbackup: { to: 's3://sales/main', keyFrom: own.key, credentialsFrom: 'env:S3_KEY' }\n`,
    );
    const key = newBackupKey();
    writeFileSync(site.path('own.key'), key);
    expect((await site.deploy()).notes.join()).toContain('b2 needs S3_KEY');
    const holders = Object.entries(site.contents('site/machines')).filter(
      ([, text]) => text === key || text.includes('s3://sales'),
    );
    expect(holders.map(([path]) => path)).toEqual(['b2/etc/cluster.yaml', 'b2/etc/secrets/backup.keyFrom']);
  });

  it('lists the jobs for the nodes, each with the time of its first deployment', async () => {
    const site = new TrialSite(FILE);
    const firstMs = site.nowMs;
    expect((await site.deploy()).notes.join()).toContain('add deploy.archive');
    site.nowMs += DAY_MS;
    site.edit('  snapshots:', '  archive: { host: s1 }\n$&');
    await site.deploy();
    expect(JSON.parse(site.read('site/machines/m2/etc/deployed.json'))).toMatchObject({
      changedMs: site.nowMs,
      jobs: [
        { name: 'snapshot', machine: 'b1', sinceMs: firstMs },
        { name: 'archive', machine: 's1', sinceMs: site.nowMs },
      ],
      services: [{ address: '192.0.2.7:7401' }, { address: '192.0.2.8:7401' }],
    });
  });

  it('does not replace a running cluster with a restored one without a confirmation', async () => {
    const site = new TrialSite(FILE);
    const { clusterId } = await site.deploy();
    const before = site.contents('site');
    const ran = await site.railkv(
      ['deploy', '--config', site.path('cluster.yaml'), '--out', site.path('site'), '--restore', 'backup'],
      { cluster: { describe: async () => ({ ...sampleCluster, clusterId }) } },
    );
    expect(ran.stderr).toMatch(/CONFIRMATION_NEEDED[\s\S]*for a drill/);
    expect(site.contents('site')).toEqual(before);
  });

  it('generates no passenger secret in a restore, even into the folder of a deployment', async () => {
    const site = new TrialSite(FILE);
    await site.deploy();
    rmSync(site.path('site/authority/passenger.key'));
    expect((await site.run('--restore', 'backup', '--yes')).stderr).toContain(
      'the restored orders need the key',
    );
    expect(existsSync(site.path('site/authority/passenger.key'))).toBe(false);
  });

  it('returns to a cluster that a restore of release 0.4 has replaced, and can take that back too', async () => {
    const site = new TrialSite(FILE);
    const { clusterId } = await site.deploy();
    const record = 'site/authority/deployment.json';
    writeFileSync(
      site.path(record),
      JSON.stringify({ ...JSON.parse(site.read(record)), formerly: ['main-live'], deployed: undefined }),
    );
    const services = () => readClusterFile(site.path('site/machines/s1/etc/cluster.yaml')).config.services;
    expect((await site.run('--adopt', 'main-other')).stderr).toContain('cannot adopt main-other');
    await site.deploy('--adopt', 'main-live');
    expect(services()).toMatchObject({ clusterId: 'main-live', formerly: [] });
    expect(filesIn(site.path('site/machines')).filter((path) => /data\/|\.token$/.test(path))).toEqual([]);
    await site.deploy('--adopt', clusterId);
    expect(services()).toMatchObject({ clusterId, formerly: ['main-live'] });
  });

  it('refuses a CA whose key identifier it would not repeat in a certificate', async () => {
    const site = new TrialSite(FILE);
    await site.deploy();
    const raw = Buffer.from(new X509Certificate(site.read('site/authority/client-ca.crt')).raw);
    const subjectKeyIdentifier = Buffer.from('0603551d0e04160414', 'hex');
    raw.write('another method', raw.indexOf(subjectKeyIdentifier) + subjectKeyIdentifier.length);
    writeFileSync(site.path('site/authority/client-ca.crt'), new X509Certificate(raw).toString());
    const before = site.contents('site');
    expect((await site.run('--renew')).stderr).toContain('railkv did not create the CA');
    expect(site.contents('site')).toEqual(before);
  });

  it('never creates a data directory again, and lets a new node join', async () => {
    const site = new TrialSite(FILE);
    await site.deploy();
    rmSync(site.path('site/machines/m1'), { recursive: true });
    site.edit('id: n3', 'id: n4');
    const { machines } = await site.deploy();
    expect(
      machines.slice(0, 3).map(({ firstStarts }) => firstStarts.map(({ node, by }) => `${node} ${by}`)),
    ).toEqual([[], ['n2 initial'], ['n4 join']]);
    expect(['m1', 'm2', 'm3'].filter((name) => existsSync(site.path(`site/machines/${name}/data`)))).toEqual([
      'm2',
    ]);
  });

  it.each(['passenger.key', 'client-ca.key', 'deployment.json'])(
    'refuses to go on without authority/%s',
    async (name) => {
      const site = new TrialSite(FILE);
      await site.deploy();
      rmSync(site.path(`site/authority/${name}`));
      const before = site.contents('site');
      const ran = await site.run();
      expect([ran.code, site.contents('site')]).toEqual([EXIT.refused, before]);
      expect(ran.stderr).toContain(name);
    },
  );

  it('adopts a cluster with its own CAs, and creates neither data nor a passenger key for it', async () => {
    const site = new TrialSite(FILE.replace(/ {2}oidc.*\n/, ''));
    expect((await site.run('--adopt', 'main-0a1b2c3d')).stderr).toContain('lacks peer-ca.crt');
    await site.railkv(['cert', 'ca', '--cluster-name', 'main', '--dir', site.path('site/authority')]);
    await site.deploy('--adopt', 'main-0a1b2c3d');
    expect(await site.deploy()).toMatchObject({ clusterId: 'main-0a1b2c3d', credentials: [] });
    expect(filesIn(site.path('site')).filter((path) => /data\/|\.token$|passenger/.test(path))).toEqual([]);
  });

  it.each([
    ['nodes:', 'insecure: true\nnodes:', '2:1 insecure: must be removed'],
    ['host: m2, ', '', '4:5 nodes.1.host: must be the name of a machine'],
    ['192.0.2.2:7201', '127.0.0.1:7201', '4:57 nodes.1.client: 127.0.0.1 is a loopback address'],
    ['192.0.2.2:7101', '0.0.0.0:7101', 'nodes.1.peer: 0.0.0.0 is a wildcard'],
    [
      '192.0.2.8:7401',
      '192.0.2.7:7401',
      'deploy.services.1.client: 192.0.2.7 is an address of the machine s1',
    ],
    [
      '192.0.2.11:7502',
      '192.0.2.11:7500',
      'deploy.gateways.0.http: deploy.gateways.0.shop uses port 7500 on w1 too',
    ],
    ['0.0.0.0:7500', '0.0.0.0:443', 'has port 443'],
    [node('n3', 3), node('n3', 2, 2), 'nodes.2.host: m2 would hold 2 of the 3 replicas'],
    [node('n2', 2), `${node('n4', 1, 2)}${node('n2', 2)}`, 'm1 would hold 2 of the 3 replicas of group 0'],
    ['sales: paid', 'ackQuorum: 1', 'cluster.ackQuorum: is 1'],
    ['host: m2, ', 'host: m2, listen: 127.0.0.1, ', 'nodes.1.listen: 127.0.0.1 is a loopback address'],
    [
      'host: m2, ',
      'host: m2, listen: "0.0.0.0:7101", ',
      'nodes.1.listen: must be an IP address without a port',
    ],
    ['  fares: fares\n', '', 'services.fares: is missing'],
    ['fares: fares', 'fares: .', 'services.fares: overlaps the output folder'],
    ['mail.password', 'fares/fares.csv', 'services.fares: contains the secret of services.mail.passwordFrom'],
    ['mail.password', 'typed-password', 'services.mail.passwordFrom: names a file that cannot be read'],
    ["  bank: { host: b1, listen: '192.0.2.9:7600' }\n", '', 'the services need a payment provider'],
    ['  consoleUrl: https://console.example\n', '', 'web.consoleUrl: must be the https URL'],
    ['  staffUrl: https://staff.example\n', '', 'web.staffUrl: must be the https URL'],
    ['  snapshots:', '  backup:', 'deploy.backup: needs the section backup'],
    [
      'deploy:',
      'backup: { to: here, keyFrom: mail.password }\ndeploy:\n  backup: { host: b1 }',
      'backup.to: must be an s3:// URL or /var/backups/railkv/continuous',
    ],
    [
      'deploy:',
      'backup: { to: s3://sales, region: EU West, keyFrom: mail.password }\ndeploy:\n  backup: { host: b1 }',
      'backup.region: is not the code of a region',
    ],
    ['  snapshots:', '  snapshot:', '22:3 deploy.snapshot: is not a key'],
  ])('refuses a file in which %j becomes %j, and writes nothing', async (from, to, diagnostic) => {
    const site = new TrialSite(FILE.replace(from, to));
    const ran = await site.run();
    expect(ran.stderr).toContain(diagnostic);
    expect([ran.code, existsSync(site.path('site'))]).toEqual([EXIT.usage, false]);
  });

  it("refuses to generate a key in place of the operator's own, until that key is in the authority folder", async () => {
    const site = new TrialSite(FILE.replace('web:\n', 'web:\n  nameKey: own.key\n'));
    writeFileSync(site.path('own.key'), `${'ab'.repeat(32)}\n`);
    await site.deploy();
    site.edit('  nameKey: own.key\n', '');
    const ran = await site.run();
    expect([ran.code, ran.stderr]).toEqual([
      EXIT.usage,
      expect.stringContaining('web.nameKey has named a key'),
    ]);
    cpSync(site.path('own.key'), site.path('site/authority/name.key'));
    await site.deploy();
    expect(site.read('site/machines/w1/etc/secrets/web.nameKey')).toBe(site.read('own.key'));
  });

  it('copies a changed folder of fares, and removes a file that it has lost', async () => {
    const site = new TrialSite(FILE);
    mkdirSync(site.path('fares/old'));
    writeFileSync(site.path('fares/old/notes.md'), 'notes');
    await site.deploy();
    rmSync(site.path('fares/old'), { recursive: true });
    cpSync(site.path('fares/README.md'), site.path('fares/NOTES.md'));
    expect((await site.deploy()).machines.find(({ name }) => name === 's1')).toMatchObject({
      added: ['etc/files/services.fares/NOTES.md'],
      removed: ['etc/files/services.fares/old/notes.md'],
    });
  });
});
