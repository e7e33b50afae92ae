/** A company's PKI, made with the command `openssl`: root CAs, intermediate CAs, and certificates that are followed by their chain. */
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { isIP } from 'node:net';
import { basename, join } from 'node:path';
import { makeToken } from '../../src/ops/deploy/pki/authority.js';
import type { CallerRole } from '../../src/proto/principal.js';
import { lacksProgram } from '../prerequisites.js';
import { TestAuthority } from './certificates.js';

const DAY_MS = 86_400_000;

export const lacksOpenssl = lacksProgram('openssl version');

export interface Terms {
  /** When the certificate expires, in days from now. It may be negative or a fraction. */
  readonly days?: number;
  /** When it becomes valid, in days from now. The default is a minute ago, or a day before an expiry in the past. */
  readonly fromDays?: number;
  /** The default is an ECDSA P-256 key. */
  readonly rsa?: boolean;
}

export interface CaTerms extends Terms {
  /** How many intermediate CAs may follow this one. */
  readonly pathLength?: number;
}

export interface LeafTerms extends Terms {
  readonly hosts?: readonly string[];
  readonly usages?: 'serverAuth' | 'clientAuth' | 'serverAuth,clientAuth';
}

export class CompanyCa {
  /** This CA's certificate. */
  readonly pem: string;
  /** The intermediate CAs that follow each certificate of this CA. It is empty for a root. */
  readonly chain: string;
  readonly #folder: string;

  /** Creates a root CA, or an intermediate CA of `parent`. Its files are in a new folder inside `directory`. */
  constructor(
    private readonly directory: string,
    name: string,
    terms: CaTerms = {},
    parent?: CompanyCa,
  ) {
    mkdirSync(directory, { recursive: true });
    this.#folder = mkdtempSync(join(directory, `${name}-`));
    const limit = terms.pathLength === undefined ? '' : `,pathlen:${terms.pathLength}`;
    const extensions = `basicConstraints=critical,CA:TRUE${limit}\nkeyUsage=critical,keyCertSign,cRLSign`;
    const signer = parent ?? this;
    const { cert, key } = signer.#sign(name, extensions, { days: 3_650, ...terms }, parent === undefined);
    writeFileSync(join(this.#folder, 'ca.crt'), cert);
    writeFileSync(join(this.#folder, 'ca.key'), key, { mode: 0o600 });
    this.pem = cert;
    this.chain = parent === undefined ? '' : cert + parent.chain;
  }

  intermediate(name: string, terms: CaTerms = {}): CompanyCa {
    return new CompanyCa(this.directory, name, terms, this);
  }

  /**
   * Replaces `PATH.key`, and `PATH.crt` with the certificate and its chain.
   * @param uri The identity, such as `railkv://main/node/n1`.
   */
  issue(path: string, uri: string, terms: LeafTerms = {}): void {
    const { hosts = ['127.0.0.1'], usages = 'serverAuth,clientAuth' } = terms;
    const names = [`URI:${uri}`, ...hosts.map((host) => `${isIP(host) === 0 ? 'DNS' : 'IP'}:${host}`)];
    const extensions = `keyUsage=critical,digitalSignature\nextendedKeyUsage=${usages}\nsubjectAltName=${names.join(',')}`;
    const { cert, key } = this.#sign(basename(path), extensions, terms);
    replaceFile(`${path}.key`, key);
    replaceFile(`${path}.crt`, cert + this.chain);
  }

  /** Returns another certificate for the name and key of `other`, signed by this CA. */
  crossSign(other: CompanyCa, terms: Terms = {}): string {
    const subject = new X509Certificate(other.pem).subject;
    this.#openssl('req -new -out request -subj', `/${subject}`, '-key', join(other.#folder, 'ca.key'));
    return this.#signRequest('basicConstraints=critical,CA:TRUE', { days: 3_650, ...terms }, false);
  }

  /** Returns an empty certificate revocation list in PEM. */
  revocationList(): string {
    this.#configure('');
    return this.#openssl('ca -config config -gencrl -crldays 30 -cert ca.crt -keyfile ca.key');
  }

  #sign(name: string, extensions: string, terms: Terms, isRoot = false): { cert: string; key: string } {
    const algorithm = terms.rsa ? 'rsa:2048' : 'ec -pkeyopt ec_paramgen_curve:P-256';
    this.#openssl(`req -new -nodes -newkey ${algorithm} -keyout new.key -out request -subj`, `/CN=${name}`);
    const cert = this.#signRequest(extensions, terms, isRoot);
    return { cert, key: readFileSync(join(this.#folder, 'new.key'), 'utf8') };
  }

  #signRequest(extensions: string, terms: Terms, isRoot: boolean): string {
    const { days = 365, fromDays = days < 0 ? days - 1 : -1 / 1_440 } = terms;
    const stamp = (inDays: number): string =>
      new Date(Date.now() + inDays * DAY_MS).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
    this.#configure(extensions);
    const signer = isRoot ? '-selfsign -keyfile new.key' : '-cert ca.crt -keyfile ca.key';
    return this.#openssl(
      `ca -batch -notext -config config -in request -startdate ${stamp(fromDays)} -enddate ${stamp(days)} ${signer}`,
    );
  }

  #configure(extensions: string): void {
    const ca =
      'database=index\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=sha256\npolicy=p\nx509_extensions=e';
    writeFileSync(join(this.#folder, 'index'), '');
    writeFileSync(
      join(this.#folder, 'config'),
      `[ca]\ndefault_ca=c\n[c]\n${ca}\n[p]\ncommonName=supplied\n[e]\n${extensions}\n`,
    );
  }

  #openssl(words: string, ...more: string[]): string {
    const options = { cwd: this.#folder, stdio: 'pipe', encoding: 'utf8' } as const;
    return execFileSync('openssl', [...words.split(' '), ...more], options);
  }
}

/** Replaces a file in one step, as a careful operator does. */
export function replaceFile(path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** A `TestAuthority` whose CA files hold only roots, and whose certificates come from intermediate CAs. */
export class CompanyAuthority extends TestAuthority {
  /** The token key and the CAs that `railkv cert ca` made with it, from which `makeToken` reads the cluster's name. */
  readonly #tokenFolder = this.#copyOwnFiles();
  readonly roots = { peer: this.#root('peer'), client: this.#root('client') };
  issuing = this.#intermediates({});

  constructor(private readonly cluster = 'main') {
    super(cluster);
  }

  /** Later certificates come from new intermediate CAs under the same roots. */
  changeIntermediate(terms: CaTerms = {}): this {
    this.issuing = this.#intermediates(terms);
    return this;
  }

  override node(id: string, days = 10, hosts = ['127.0.0.1', 'localhost']): this {
    const uri = `railkv://${this.cluster}/node/${id}`;
    this.issuing.peer.issue(this.path(`${id}.peer`), uri, { days, hosts });
    this.issuing.client.issue(this.path(`${id}.client`), uri, { days, hosts, usages: 'serverAuth' });
    return this;
  }

  override caller(name: string, role: CallerRole, days = 10): this {
    const terms: LeafTerms = role === 'service' ? { days } : { days, hosts: [], usages: 'clientAuth' };
    this.issuing.client.issue(this.path(name), `railkv://${this.cluster}/${role}/${name}`, terms);
    return this;
  }

  override token(name: string, role: CallerRole, lengthMs = 60_000, nowMs = Date.now()): string {
    return makeToken(this.#tokenFolder, name, role, { nowMs, lengthMs });
  }

  #copyOwnFiles(): string {
    const names = readdirSync(this.directory);
    mkdirSync(this.path('own'));
    for (const name of names) copyFileSync(this.path(name), this.path(join('own', name)));
    return this.path('own');
  }

  #root(use: string): CompanyCa {
    const root = new CompanyCa(this.path('company'), `${use}-root`);
    replaceFile(this.path(`${use}-ca.crt`), root.pem);
    return root;
  }

  #intermediates(terms: CaTerms): Readonly<Record<'peer' | 'client', CompanyCa>> {
    return {
      peer: this.roots.peer.intermediate('peer-issuing', terms),
      client: this.roots.client.intermediate('client-issuing', terms),
    };
  }
}

/** The kinds of PKI with which the tests of renewal, expiry and rotation run, for `describe.each`. */
export const PKIS: readonly (readonly [name: string, Authority: typeof TestAuthority])[] = [
  ["railkv's own CA", TestAuthority],
  ...(lacksOpenssl ? [] : [['an intermediate CA', CompanyAuthority] as const]),
];
