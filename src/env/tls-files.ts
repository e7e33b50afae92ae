/**
 * Follows a CA file, a certificate and its key, for nodes, services, gateways, the CLI and the SDK.
 *
 * The CA file is judged apart from the certificate, so that a wrong certificate cannot delay the removal of a CA. A new certificate
 * is refused if it fails a check that the one in use passes. A check that both fail does not count, because the certificate of a
 * listener may come from a CA that only its clients trust. At the start there is nothing to keep, so faults are only reported.
 */
import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import {
  type Chain,
  chainOf,
  firstToExpire,
  isRoot,
  notAfterMs,
  notBeforeMs,
  parseCertificates,
  subjectOf,
} from './certificate-chain.js';
import {
  type CertificateFault,
  type CertificateNeeds,
  chainFaults,
  dateFaults,
  encryptedKeyFault,
  type KeyPairPaths,
  keyFault,
} from './certificate-faults.js';
import type { CredentialFinding, CredentialReport } from './credential-report.js';
import { describe } from './describe.js';
import { FileSet, type ReloadResult } from './file-set.js';

type Check = CertificateFault['check'];

export interface TlsFileOptions extends CertificateNeeds {
  /** The path of the CA file. A public certificate has none. */
  readonly ca?: string | undefined;
  /** Absent for a client that authenticates with a token. */
  readonly own?: KeyPairPaths | undefined;
  readonly read: (path: string) => string;
  readonly nowMs: () => number;
  /** The checks that a certificate must pass even at the start. */
  readonly required?: readonly Check[];
  /** The checks that a working setup may fail from its start. They are then reported as doubtful, and not as faulty. */
  readonly optional?: readonly Check[];
}

/** The PEM texts in use. A text is empty if its file is not configured. */
export interface TlsMaterial {
  /** One or more CA certificates in PEM. The peer's certificate must chain to one of them. */
  readonly ca: string;
  /** This process's certificate in PEM, optionally followed by its chain. */
  readonly cert: string;
  readonly key: string;
}

interface CaFile {
  readonly text: string;
  readonly certificates: readonly X509Certificate[];
  /** Why the file would be refused in a reload. */
  readonly fault: string | undefined;
  /** A sentence for each part that has no effect. */
  readonly ignored: readonly string[];
}

interface KeyPair {
  readonly cert: string;
  readonly key: string;
  readonly certificates: readonly [X509Certificate, ...X509Certificate[]];
  readonly mismatch: string | undefined;
}

interface Verdict {
  readonly chain: Chain;
  /** The faults that do not depend on the time. */
  readonly faults: readonly CertificateFault[];
}

export class TlsFiles {
  /** It is the same object until a file is reloaded. */
  current: TlsMaterial;
  readonly #ca: FileSet<CaFile> | undefined;
  readonly #own: FileSet<KeyPair> | undefined;
  readonly #listeners: (() => void)[] = [];
  #verdict: Verdict | undefined;
  /** The optional checks that have failed ever since the start. */
  #excused: readonly Check[];

  /** @throws Error If a file is missing or malformed, or fails a required check. */
  constructor(private readonly options: TlsFileOptions) {
    const { ca, own, optional = [] } = options;
    if (ca !== undefined) this.#ca = new FileSet<CaFile>([ca], (current) => this.#readCa(ca, current));
    this.#own = own && new FileSet<KeyPair>([own.cert, own.key], (current) => this.#readOwn(own, current));
    this.#excused = optional;
    this.current = this.#adopt();
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** @param retry Whether to check refused files again although they are unchanged, because a certificate may have become valid. */
  reload(retry = false): ReloadResult[] {
    const ca = this.#ca?.reload(retry);
    const results = [ca, this.#own?.reload(retry || ca === 'taken')];
    if (!results.includes('taken')) return results;
    this.current = this.#adopt();
    for (const listener of this.#listeners) listener();
    return ['taken', ...results.filter((result) => result !== 'taken')];
  }

  /** An expiry is not a finding, because it follows from `notAfterMs`. Nor is a host, unless it is optional, because callers report it. */
  report(use: string): CredentialReport {
    const { ca = '', own, nowMs } = this.options;
    const findings: CredentialFinding[] = [];
    const add = (file: string, state: CredentialFinding['state'], why: string | undefined): void => {
      if (why !== undefined) findings.push({ use, file, state, why });
    };
    add(ca, 'refused', this.#ca?.wrong);
    add(ca, 'faulty', this.#ca?.value.fault);
    for (const why of this.#ca?.value.ignored ?? []) add(ca, 'ignored', why);
    if (own === undefined || this.#verdict === undefined) return { certificates: [], findings };
    const { chain, faults } = this.#verdict;
    add(own.cert, 'refused', this.#own?.wrong);
    for (const { check, why } of [...faults, ...dateFaults(chain, own.cert, nowMs())])
      if (check.startsWith('host ') ? this.#excused.includes(check) : check !== 'expired')
        add(own.cert, this.#excused.includes(check) ? 'doubtful' : 'faulty', why);
    const first = firstToExpire(chain);
    const limitedBy = first === chain.links[0] ? '' : subjectOf(first);
    const validity = { notBeforeMs: notBeforeMs(first), notAfterMs: notAfterMs(first) };
    return { certificates: [{ use, file: own.cert, ...validity, limitedBy }], findings };
  }

  #adopt(): TlsMaterial {
    const pair = this.#own?.value;
    this.#verdict = pair && this.#judge(pair);
    this.#excused = this.#excused.filter((each) => this.#verdict?.faults.some(({ check }) => check === each));
    return { ca: this.#ca?.value.text ?? '', cert: pair?.cert ?? '', key: pair?.key ?? '' };
  }

  #judge({ certificates: [certificate, ...sent], mismatch }: KeyPair): Verdict {
    const { ca, own, nowMs } = this.options;
    const chain = chainOf(certificate, sent, this.#ca?.value.certificates ?? [], nowMs());
    if (mismatch !== undefined) return { chain, faults: [{ check: 'key', why: mismatch }] };
    return { chain, faults: chainFaults(chain, this.options, own?.cert ?? '', ca) };
  }

  #readCa(path: string, current: CaFile | undefined): CaFile {
    const next = parseCaFile(this.#read(path), path, this.options.nowMs());
    const isRefused = next.certificates.length === 0 || current !== undefined;
    if (next.fault !== undefined && isRefused) throw new Error(next.fault);
    return next;
  }

  #readOwn(paths: KeyPairPaths, current: KeyPair | undefined): KeyPair {
    const { required = [], nowMs } = this.options;
    const faultsOf = (pair: KeyPair): CertificateFault[] => {
      const { chain, faults } = this.#judge(pair);
      return [...faults, ...dateFaults(chain, paths.cert, nowMs())];
    };
    const next = parseKeyPair(this.#read(paths.cert), this.#read(paths.key), paths);
    const failed = current && faultsOf(current).map(({ check }) => check);
    // A certificate that does not match its key is never presented, so any other is an improvement.
    const isWorse = (check: Check): boolean =>
      failed?.some((each) => each === check || each === 'key') === false;
    const fault = faultsOf(next).find(({ check }) => required.includes(check) || isWorse(check));
    if (fault !== undefined) throw new Error(fault.why);
    return next;
  }

  #read(path: string): string {
    try {
      return this.options.read(path);
    } catch (cause) {
      const why = describe(cause);
      throw new Error(why.includes(path) ? why : `${path}: ${why}`, { cause });
    }
  }
}

const malformed = (path: string): string => `${path} is incomplete or not valid PEM`;

function parseCaFile(text: string, path: string, nowMs: number): CaFile {
  const { certificates, isComplete } = parseCertificates(text);
  const ignored = text.includes('-----BEGIN X509 CRL-----')
    ? [
        `${path} contains a certificate revocation list (CRL), which railkv ignores: end the access of each revoked holder with railkv cert withdraw`,
      ]
    : [];
  const file = { text, certificates, ignored };
  if (!isComplete)
    return { ...file, fault: `${malformed(path)}: copy it again, and start each certificate on a new line` };
  if (certificates.length === 0) return { ...file, fault: `${path} contains no CA certificate` };
  if (!certificates.some(isRoot))
    return {
      ...file,
      fault: `${path} contains no root CA, and an intermediate CA alone verifies no certificate: add the root CA to the file`,
    };
  for (const each of certificates.filter((ca) => !chainOf(ca, [], certificates, nowMs).isTrusted))
    ignored.push(
      `${path} contains the intermediate CA ${subjectOf(each)} without its root CA, so it has no effect: add the root, or remove it`,
    );
  return { ...file, fault: undefined };
}

/** @throws Error If the TLS library would reject the files. */
function parseKeyPair(cert: string, key: string, paths: KeyPairPaths): KeyPair {
  const [first, ...others] = parseCertificates(cert).certificates;
  if (first === undefined) throw new Error(`${malformed(paths.cert)}: it contains no whole certificate`);
  let privateKey: KeyObject;
  try {
    privateKey = createPrivateKey(key);
  } catch (cause) {
    throw new Error(
      encryptedKeyFault(key, paths.key) ?? `${malformed(paths.key)}: it contains no whole private key`,
      { cause },
    );
  }
  const certificates = [first, ...others] as const;
  const mismatch = keyFault(certificates, privateKey, paths);
  try {
    createSecureContext({ cert, key });
  } catch (cause) {
    throw new Error(mismatch ?? `${malformed(paths.cert)}, or TLS cannot use it: ${describe(cause)}`, {
      cause,
    });
  }
  return { cert, key, certificates, mismatch };
}
