/** Decides the files and units of one machine. Each role adds what it needs, so a machine gets no secret of another role. */
import { readFileSync, statSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { Document } from 'yaml';
import { isWildcardHost } from '../../../edge/address.js';
import type { CallerRole } from '../../../proto/principal.js';
import { isLoopbackUrl } from '../../../railway/config/web-section.js';
import { DEPLOYED_FILE } from '../../../rules/cluster/jobs.js';
import type { ConfiguredNode } from '../../../server/config/store-config.js';
import { BARCODE_PUBLIC_FILE } from '../../local-cluster/barcode-key.js';
import { type FolderFile, filesIn } from '../folder-files.js';
import { ARCHIVE_COPY_DIRECTORY, BACKUP_DIRECTORY, PLACES } from '../machine-manifest.js';
import type { AuthorityFolder } from './authority-folder.js';
import type { DeploySection } from './deploy-section.js';
import { type Deployment, hostOf, machineOf, suffixOf } from './deployment.js';
import { SECRETS } from './generated-secrets.js';
import type { DeploymentRecord } from './record.js';
import { contentToCopy, isGenerated, type SourceFile, sourceFilesOf } from './source-files.js';

export interface MachineSources {
  readonly deployment: Deployment;
  readonly record: Pick<DeploymentRecord, 'clusterId' | 'formerly' | 'deployed'>;
  readonly authority: AuthorityFolder;
  /** The absolute path of the authority folder. */
  readonly authorityPath: string;
  /** The package's folder deploy/, which has the units. */
  readonly templates: string;
  /** Whether every machine has the public files, such as the fares, at the same paths, so that they need no copy. */
  readonly sharesFiles?: boolean;
}

/** Whether gateways serve HTTPS with a certificate of the cluster's own CA, because neither a certificate nor a proxy is configured. */
export const signsOwnHttps = ({ config: { web }, processes }: Deployment): boolean =>
  processes.gateways.length > 0 && web?.cert === undefined && web?.trustedProxies.length === 0;

/** Returns the cluster file without the sections that only some roles read. */
export function commonClusterFile(
  { written: { services: _services, web: _web, brand: _brand, backup: _backup, ...common } }: Deployment,
  clusterId: string,
): Document {
  const document = new Document(common, { aliasDuplicateObjects: false });
  document.commentBefore = ` railkv deploy wrote this file for the cluster ${clusterId}. Edit the file that it read, and run it again.`;
  return document;
}

export class MachineContents {
  readonly nodes: readonly ConfiguredNode[];
  readonly roles: string[] = [];
  /** The units to enable. */
  readonly units: string[] = [];
  /** The URL at which each unit that has a listener reports its readiness. */
  readonly probes: Record<string, string> = {};
  /** The hosts that this machine's processes bind, and that other processes dial. */
  readonly dialled = new Set<string>();
  readonly directories = new Set<string>();
  /** The environment variables from which this machine's processes read secrets. */
  readonly variables = new Set<string>();
  readonly #files = new Map<string, FolderFile>();
  /** The cluster files by the suffix of their names. Each further service process or gateway of the machine has its own. */
  readonly #clusterFiles = new Map<string, Document>();

  constructor(
    readonly name: string,
    private readonly sources: MachineSources,
  ) {
    const { deployment } = sources;
    const { services, gateways, bank, timetable, snapshots, archive, backup } = deployment.processes;
    this.#clusterFile('');
    this.nodes = deployment.config.nodes.filter((node) => machineOf(node) === name);
    for (const node of this.nodes) this.#addNode(node);
    if (bank?.host === name) this.#addBank(bank);
    for (const [at, each] of services.entries())
      if (each.host === name) this.#addServices(each, suffixOf(services, at));
    for (const [at, each] of gateways.entries())
      if (each.host === name) this.#addGateway(each, suffixOf(gateways, at));
    if (timetable?.host === name) this.#addTimetable(timetable);
    if (backup?.host === name) this.#addBackup();
    if (snapshots?.host === name) this.#addJob('snapshot', 'snapshots');
    if (archive?.host === name) this.#addArchive(archive);
    // The address of a mail server or a queue may contain a password.
    for (const [suffix, file] of this.#clusterFiles)
      this.#add(`etc/cluster${suffix}.yaml`, file.toString({ lineWidth: 0 }), file.has('services'));
  }

  get files(): FolderFile[] {
    return [...this.#files.values()];
  }

  #clusterFile(suffix: string): Document {
    const { deployment, record } = this.sources;
    return this.#clusterFiles.getOrInsertComputed(suffix, () =>
      commonClusterFile(deployment, record.clusterId),
    );
  }

  #addNode({ id, peer, client, listen }: ConfiguredNode): void {
    if (listen === undefined) this.dialled.add(hostOf(peer)).add(hostOf(client));
    this.#add(`etc/${DEPLOYED_FILE}`, `${JSON.stringify(this.sources.record.deployed, undefined, 2)}\n`);
    this.#addCredentials([
      'peer-ca.crt',
      'client-ca.crt',
      'token.pub',
      ...this.sources.authority.withdrawals(),
      ...this.sources.authority.node(id, this.#hostsOf(client)),
    ]);
    this.directories.add(PLACES.data);
    this.#addUnit(`node ${id}`, `railkv@${id}.service`, ['railkv@.service']);
  }

  /** Returns the names for which the certificate of a gRPC listener must be valid. */
  #hostsOf(address: string): string[] {
    return [...new Set([hostOf(address), ...this.sources.deployment.processes.certificateHosts])];
  }

  #addBank({ listen, publicUrl }: NonNullable<DeploySection['bank']>): void {
    this.#add('etc/secrets/bank.secret', this.sources.authority.secret(SECRETS.bank), true);
    const url = publicUrl === undefined ? [] : ['--public-url', publicUrl];
    this.#addOptions('bank', ['--listen', listen, ...url, '--secret', 'secrets/bank.secret']);
    this.directories.add(PLACES.bank);
    this.dialled.add(hostOf(listen));
    this.probes['railkv-bank.service'] = `http://${listen}/`;
    this.#addUnit('sandbox bank', 'railkv-bank.service');
  }

  #addServices({ client, http }: DeploySection['services'][number], suffix: string): void {
    const { deployment, record } = this.sources;
    const formerly = [...new Set([...(deployment.config.services?.formerly ?? []), ...record.formerly])];
    const cert = this.#addCaller(`services${suffix.slice(1)}`, 'service', this.#hostsOf(client));
    // E-mails link to the shop, and this machine's cluster file may have no web section.
    const shopUrl = deployment.config.services?.shopUrl ?? deployment.config.web?.publicUrl;
    this.#addSection(
      'services',
      { clusterId: record.clusterId, formerly, client, http, cert, shopUrl },
      () => true,
      suffix,
    );
    // The listener for webhooks has one port, which the machine's first process takes.
    if (suffix !== '' && deployment.config.services?.payments !== undefined)
      for (const key of ['listen', 'cert', 'key'])
        this.#clusterFile(suffix).deleteIn(['services', 'payments', key]);
    this.#addBrand(suffix);
    this.dialled.add(hostOf(client));
    this.#addProcess('services', 'services', suffix, http);
  }

  #addGateway({ shop, console, staff, http }: DeploySection['gateways'][number], suffix: string): void {
    const { deployment } = this.sources;
    const { publicUrl, consoleUrl, staffUrl } = deployment.config.web ?? {};
    const siteUrls = [shop && publicUrl, console && consoleUrl, staff && staffUrl].flatMap(
      (url) => url || [],
    );
    const urls = siteUrls.map((url) => new URL(url).hostname.replace(/^\[|\]$/g, ''));
    // No proxy ends the TLS of sites that are reached through a forwarded port.
    const isForwarded = deployment.config.web?.cert === undefined && siteUrls.every(isLoopbackUrl);
    const own = [shop, console, staff]
      .flatMap((address) => (address ? hostOf(address) : []))
      .filter((host) => !isWildcardHost(host));
    const hosts = signsOwnHttps(deployment) || isForwarded ? [...new Set([...urls, ...own])] : [];
    const shopCert = shop && this.#addCaller(`shop${suffix.slice(1)}`, 'shop', hosts);
    const consoleCert = (console ?? staff) && this.#addCaller(`console${suffix.slice(1)}`, 'reader', hosts);
    const cert = shopCert ?? consoleCert ?? '';
    const https = hosts.length === 0 ? {} : { cert, key: cert.replace(/crt$/, 'key') };
    // Only the shop signs visitors in, so a gateway without it gets neither the name key nor the client secret.
    const isNeeded = ({ key }: SourceFile): boolean =>
      shop !== undefined || !(key.includes('oidc') || key.includes('nameKey'));
    const withoutSignIn = shop === undefined && { oidc: undefined, nameKey: undefined };
    const barcodeKeys = deployment.config.web?.barcodeKeys ?? (staff && this.#addBarcodeKeys());
    this.#addSection(
      'web',
      { shop, console, staff, http, barcodeKeys, shopCert, consoleCert, ...https, ...withoutSignIn },
      isNeeded,
      suffix,
    );
    this.#addBrand(suffix);
    const sites = Object.entries({ shop, console, staff }).flatMap(([site, address]) =>
      address ? site : [],
    );
    this.#addOptions(`web${suffix}`, shop && console ? [] : ['--only', ...sites]);
    this.#addProcess('gateway', 'web', suffix, http);
  }

  /** Adds the unit of a service process or a gateway. It reads the cluster file and the options that have its suffix. */
  #addProcess(role: string, name: 'services' | 'web', suffix: string, http: string): void {
    const unit = `railkv-${name}${suffix}.service`;
    const template = readFileSync(join(this.sources.templates, `railkv-${name}.service`), 'utf8');
    this.#add(
      `units/${unit}`,
      template
        .replaceAll('/cluster.yaml', `/cluster${suffix}.yaml`)
        .replace(`/${name}.env`, `/${name}${suffix}.env`),
    );
    this.#addUnit(role, unit, []);
    this.probes[unit] = `http://${http}/readyz`;
  }

  /** Adds the public half of the generated signing key. @returns its path relative to the machine's cluster file */
  #addBarcodeKeys(): string {
    this.sources.authority.secret(SECRETS.barcode);
    this.#addCredentials([BARCODE_PUBLIC_FILE]);
    return `certs/${BARCODE_PUBLIC_FILE}`;
  }

  #addBrand(suffix: string): void {
    if (this.sources.deployment.config.brand !== undefined) this.#addSection('brand', {}, () => true, suffix);
  }

  #addTimetable({ days, options }: NonNullable<DeploySection['timetable']>): void {
    const [feed = '', layout] = sourceFilesOf(this.sources.deployment, 'timetable').map((file) =>
      this.#copy(file),
    );
    for (const [variable] of options.join(' ').matchAll(/(?<==env:)\w+/g)) this.variables.add(variable);
    const cert = this.#addCaller('timetable', 'railway');
    this.#addOptions('timetable', [
      feed,
      '--days',
      String(days),
      ...(layout === undefined ? [] : ['--layout', layout]),
      '--cert',
      cert,
      ...options,
    ]);
    this.#addUnit('timetable', 'railkv-timetable.service');
  }

  #addBackup(): void {
    this.#addSection('backup', {}, () => true, '');
    this.#addJobOptions();
    this.directories.add(BACKUP_DIRECTORY);
    this.#addUnit('backup', 'railkv-backup.service');
  }

  #addJobOptions(): void {
    this.#addOptions('jobs', ['--config', 'cluster.yaml', '--cert', this.#addCaller('jobs', 'operator')]);
  }

  #addArchive({ singleCopy }: NonNullable<DeploySection['archive']>): void {
    this.#addJob('archive', 'archive');
    this.directories.add(ARCHIVE_COPY_DIRECTORY);
    if (!singleCopy) return;
    const unit = readFileSync(join(this.sources.templates, 'railkv-archive.service'), 'utf8');
    this.#add(
      'units/railkv-archive.service',
      unit.replace(`--copy ${ARCHIVE_COPY_DIRECTORY}`, '--single-copy'),
    );
  }

  #addJob(job: 'snapshot' | 'archive', folder: string): void {
    this.#addJobOptions();
    this.directories.add(`${PLACES.backups}/${folder}`);
    this.#addUnit(folder, `railkv-${job}.timer`, [`railkv-${job}.service`, `railkv-${job}.timer`]);
  }

  /** Adds a section to the cluster file, with this machine's own settings and with copies of the files that the section names. */
  #addSection(
    section: 'services' | 'web' | 'brand' | 'backup',
    own: Readonly<Record<string, unknown>>,
    isNeeded: (file: SourceFile) => boolean,
    suffix: string,
  ): void {
    const { deployment } = this.sources;
    const settings: unknown = { ...Object(deployment.written[section]), ...own };
    const clusterFile = this.#clusterFile(suffix);
    clusterFile.set(section, clusterFile.createNode(settings, { aliasDuplicateObjects: false }));
    for (const file of sourceFilesOf(deployment, section).filter(isNeeded)) {
      if (file.variable === undefined) clusterFile.setIn(file.key, this.#copy(file));
      else this.variables.add(file.variable);
    }
    this.#addCredentials(['token.pub', ...this.sources.authority.withdrawals()]);
  }

  /** Copies a file or a folder that the cluster file names. @returns its path relative to the machine's cluster file */
  #copy(file: SourceFile): string {
    const { authority, authorityPath } = this.sources;
    const name = file.key.filter((part) => part !== 'deploy').join('.');
    if (file.isSecret) {
      const content = isGenerated(file, authorityPath)
        ? authority.secret(basename(file.path))
        : contentToCopy(file.path);
      this.#add(`etc/secrets/${name}`, content, true);
      return `secrets/${name}`;
    }
    if (this.sources.sharesFiles && !file.path.startsWith(`${PLACES.secrets}/`)) return file.path;
    if (statSync(file.path).isDirectory()) {
      for (const path of filesIn(file.path).filter((each) => !/(^|\/)\./.test(each)))
        this.#add(`etc/files/${name}/${path}`, contentToCopy(join(file.path, path)));
      return `files/${name}`;
    }
    // A single file keeps its name, which selects its reader. OPTIONS cannot hold every character of a name.
    const names = [basename(file.path), `file${extname(file.path)}`];
    const kept = names.find((each) => /^[\w.-]+$/.test(each)) ?? 'file';
    const content = contentToCopy(file.path);
    this.#add(`etc/files/${name}/${kept}`, content, content.includes('PRIVATE KEY-----'));
    return `files/${name}/${kept}`;
  }

  /** Adds a certificate that only this machine has. @returns its path relative to the machine's cluster file */
  #addCaller(purpose: string, role: CallerRole, hosts: readonly string[] = []): string {
    const caller = `${purpose}-${this.name}`;
    this.#addCredentials(['client-ca.crt', ...this.sources.authority.caller(caller, role, hosts)]);
    return `certs/${caller}.crt`;
  }

  #addCredentials(names: readonly string[]): void {
    for (const name of names)
      this.#add(`etc/certs/${name}`, this.sources.authority.read(name), name.endsWith('.key'));
  }

  /** The file is secret, because an option may be a URL that contains a key. */
  #addOptions(name: string, words: readonly string[]): void {
    this.#add(`etc/${name}.env`, `OPTIONS=${words.join(' ')}\n`, true);
  }

  #addUnit(role: string, unit: string, templates: readonly string[] = [unit]): void {
    this.roles.push(role);
    this.units.push(unit);
    for (const name of templates)
      this.#add(`units/${name}`, readFileSync(join(this.sources.templates, name)));
  }

  #add(path: string, content: string | Buffer, secret = false): void {
    this.#files.set(path, { path, content, secret });
  }
}
