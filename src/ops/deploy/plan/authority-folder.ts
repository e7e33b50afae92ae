/**
 * Maintains the folder that holds a deployment's CAs, certificates and generated secrets. It creates what is missing and renews
 * certificates, and it never replaces a CA or a secret.
 */
import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { inForce, isWithdrawn, WITHDRAWALS_FILE } from '../../../edge/identity/withdrawals.js';
import { type CallerRole, principalOfNames } from '../../../proto/principal.js';
import { DAY_MS } from '../../../rules/dates.js';
import { coversHost, hostsOf } from '../../../server/main/certificate-hosts.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { BARCODE_PUBLIC_FILE, publicPemOf } from '../../local-cluster/barcode-key.js';
import { makeCaller, makeNode, makeToken, type Validity } from '../pki/authority.js';
import { hasUnfinishedAuthorities, writeFirstAuthorities } from '../pki/first-authorities.js';
import { certificateIn, isKeyOf } from '../pki/replacing.js';
import { type NewFile, writeNewFiles } from '../pki/secret-files.js';
import { certificateOf, withdrawalsIn } from '../pki/withdraw.js';
import { generateSecret, SECRETS } from './generated-secrets.js';

const AUTHORITY_DAYS = 3_650;
const AUTHORITY_FILES = [
  'peer-ca.crt',
  'peer-ca.key',
  'client-ca.crt',
  'client-ca.key',
  'token.pub',
  'token.key',
];
/** In a dry run, this stands for the content of a file that would be written. */
const UNWRITTEN = 'not written in a dry run';

export interface AuthorityOptions {
  readonly directory: string;
  /** The validity of the certificates that are issued now. */
  readonly validity: Validity;
  readonly renewsAll: boolean;
  readonly isDryRun: boolean;
}

export interface CredentialChange {
  readonly name: string;
  readonly change: 'created' | 'renewed';
  /** The reason for a renewal. */
  readonly why?: string;
}

export class AuthorityFolder {
  readonly changes: CredentialChange[] = [];
  readonly #unwritten = new Set<string>();
  readonly #handled = new Set<string>();

  constructor(private readonly options: AuthorityOptions) {}

  /**
   * Creates the CAs if the folder has none.
   * @param expected The generated secrets of an existing cluster. Undefined for a new cluster.
   * @throws CommandFailed NOT_FOUND if a file that cannot be created again is missing, or UNUSABLE if a CA has expired
   */
  open(cluster: string, expected: readonly string[] | undefined): void {
    const { directory, validity } = this.options;
    const isEmpty = hasUnfinishedAuthorities(directory) || !AUTHORITY_FILES.some((name) => this.#has(name));
    if (expected === undefined && isEmpty) {
      if (this.options.isDryRun) for (const name of AUTHORITY_FILES) this.#unwritten.add(name);
      else writeFirstAuthorities(directory, cluster, { ...validity, lengthMs: AUTHORITY_DAYS * DAY_MS });
      this.changes.push(
        ...['peer-ca', 'client-ca', 'token.key'].map((name) => ({ name, change: 'created' as const })),
      );
      return;
    }
    const missing = [...AUTHORITY_FILES, ...(expected ?? [])].filter((name) => !this.#has(name));
    if (missing.length > 0)
      throw new CommandFailed(
        'NOT_FOUND',
        `${directory} lacks ${missing.join(', ')}, and nothing was written`,
        {
          next: "copy the cluster's own files there, for example from your backup, because new ones would not match the cluster",
        },
      );
    if (this.expiresMs() <= validity.nowMs)
      throw new CommandFailed(
        'UNUSABLE',
        `a CA in ${directory} expired at ${new Date(this.expiresMs()).toISOString()}, and nothing was written`,
        { next: "check this machine's clock; docs/security.md has the steps to replace a CA" },
      );
  }

  read(name: string): string {
    return this.#unwritten.has(name) ? UNWRITTEN : readFileSync(join(this.options.directory, name), 'utf8');
  }

  /** Generates the secret unless it exists, and returns its content. */
  secret(name: string): string {
    if (!this.#has(name)) {
      this.#write([name], () => [this.#file(name, generateSecret(name), true)]);
      this.changes.push({ name, change: 'created' });
    }
    if (name === SECRETS.barcode && !this.#has(BARCODE_PUBLIC_FILE))
      this.#write([BARCODE_PUBLIC_FILE], () => [
        this.#file(BARCODE_PUBLIC_FILE, publicPemOf(this.read(name)), false),
      ]);
    return this.read(name);
  }

  /** Issues a node's certificates if they are due. @returns the names of its files, each key before its certificate */
  node(id: string, hosts: readonly string[]): string[] {
    const { directory, validity } = this.options;
    const names = [...pairOf(`${id}.peer`), ...pairOf(`${id}.client`)];
    const why = () =>
      this.#whyRenew(`${id}.client`, 'client-ca', `node ${id}`, hosts) ??
      this.#whyRenew(`${id}.peer`, 'peer-ca', `node ${id}`, []);
    return this.#certify(id, names, why, () =>
      makeNode(directory, id, this.#hostsFor(`${id}.client`, hosts), validity),
    );
  }

  /** Issues a caller's certificate if it is due. @returns the names of its key and its certificate */
  caller(name: string, role: CallerRole, hosts: readonly string[] = []): string[] {
    const { directory, validity } = this.options;
    const why = () =>
      this.#isWithdrawn(name)
        ? 'it was withdrawn'
        : this.#whyRenew(name, 'client-ca', `the role ${role}`, hosts);
    return this.#certify(name, pairOf(name), why, () =>
      makeCaller(directory, name, role, validity, this.#hostsFor(name, hosts)),
    );
  }

  /** Returns the name of the list of withdrawn holders, if there is one. */
  withdrawals(): string[] {
    return this.#has(WITHDRAWALS_FILE) ? [WITHDRAWALS_FILE] : [];
  }

  #isWithdrawn(name: string): boolean {
    const { directory } = this.options;
    return isWithdrawn(
      inForce(withdrawalsIn(directory)),
      name,
      certificateOf(directory, name)?.startsMs ?? 0,
    );
  }

  /** Signs a token. Ed25519 is deterministic, so the same arguments give the same token. */
  token(caller: string, role: CallerRole, validity: Validity): string {
    return this.#unwritten.has('token.key')
      ? UNWRITTEN
      : `${makeToken(this.options.directory, caller, role, validity)}\n`;
  }

  /** Signs a token that is valid for as long as a certificate, and so is renewed with it. */
  tokenBeside(certificate: string, caller: string, role: CallerRole): string {
    if (this.#unwritten.has(certificate)) return UNWRITTEN;
    const { validFrom, validTo } = new X509Certificate(this.read(certificate));
    const nowMs = Date.parse(validFrom);
    return this.token(caller, role, { nowMs, lengthMs: Date.parse(validTo) - nowMs });
  }

  /** Returns the time at which the first CA expires. No certificate is valid beyond it. */
  expiresMs(): number {
    if (this.#unwritten.has('client-ca.crt')) return Number.POSITIVE_INFINITY;
    return Math.min(
      ...['peer-ca.crt', 'client-ca.crt'].map((name) =>
        Date.parse(new X509Certificate(this.read(name)).validTo),
      ),
    );
  }

  #certify(
    name: string,
    names: string[],
    whyRenew: () => string | undefined,
    make: () => NewFile[],
  ): string[] {
    if (this.#handled.has(names.join())) return names;
    this.#handled.add(names.join());
    const isNew = !names.every((each) => this.#has(each));
    const why = isNew ? undefined : whyRenew();
    if (!isNew && why === undefined) return names;
    this.#write(names, make);
    this.changes.push({
      name: `certificate of ${name}`,
      ...(why === undefined ? { change: 'created' } : { change: 'renewed', why }),
    });
    return names;
  }

  /** A renewal keeps the further addresses that an operator has given a certificate, unless the process has a new address. */
  #hostsFor(name: string, needed: readonly string[]): readonly string[] {
    if (needed.length === 0 || !certificateIn(join(this.options.directory, `${name}.crt`))) return needed;
    const text = this.read(`${name}.crt`);
    return needed.every((host) => coversHost(text, host)) ? hostsOf(text) : needed;
  }

  /** @param holder The node or the role that the certificate must name, such as `node n1` or `the role shop`. */
  #whyRenew(name: string, issuer: string, holder: string, hosts: readonly string[]): string | undefined {
    const path = join(this.options.directory, name);
    const certificate = certificateIn(`${path}.crt`);
    if (certificate === undefined || !isKeyOf(certificate, `${path}.key`))
      return 'its files were corrupt or did not match';
    const found = principalOfNames(certificate.subjectAltName);
    const named = found && (found.kind === 'node' ? `node ${found.node}` : `the role ${found.role}`);
    if (named !== holder) return `it named ${named ?? 'no holder'} instead of ${holder}`;
    const text = certificate.toString();
    const lacking = hosts.find((host) => !coversHost(text, host));
    if (lacking !== undefined) return `it was not valid for ${lacking}`;
    if (!certificate.verify(new X509Certificate(this.read(`${issuer}.crt`)).publicKey))
      return 'another CA signed it';
    const [fromMs, untilMs] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
    if (untilMs - this.options.validity.nowMs < (untilMs - fromMs) / 3)
      return 'less than a third of its validity was left';
    return this.options.renewsAll ? '--renew was given' : undefined;
  }

  #has(name: string): boolean {
    return this.#unwritten.has(name) || existsSync(join(this.options.directory, name));
  }

  #file(name: string, text: string, secret: boolean): NewFile {
    return { path: join(this.options.directory, name), text, secret };
  }

  #write(names: readonly string[], make: () => NewFile[]): void {
    if (this.options.isDryRun) for (const name of names) this.#unwritten.add(name);
    else writeNewFiles(make(), true);
  }
}

const pairOf = (name: string): string[] => [`${name}.key`, `${name}.crt`];
