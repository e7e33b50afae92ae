/**
 * Reads a client's credentials from files, and reloads them when they change. The files are checked before each call, so that a
 * renewal in the last moment is used, and by a timer, so that an invalid renewal is reported before the old credentials expire.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe } from '../../env/describe.js';
import { FILES_POLL_MS, FileSet } from '../../env/file-set.js';
import { RailkvError } from '../../proto/errors.js';
import type { CredentialPaths, SecurityOptions, TlsOptions } from '../options.js';
import { SecureChannels } from './channel-credentials.js';

export class FileCredentials {
  /** Returns the current certificates. It is undefined if they do not come from files. */
  readonly tls: (() => TlsOptions) | undefined;
  /** Returns the current token. It is undefined if the token does not come from a file. */
  readonly token: (() => string) | undefined;
  readonly #tokenPath: string | undefined;
  readonly #report: (error: Error) => void;
  #timer: NodeJS.Timeout | undefined;

  /** @throws RailkvError INVALID_REQUEST if a file cannot be read, or if the options contradict each other. */
  constructor(options: SecurityOptions) {
    const { ca, certificate, key, token } = checkedPaths(options);
    this.#report = options.onReloadError ?? (({ message }) => process.emitWarning(message, 'RailkvWarning'));
    this.#tokenPath = token;
    if (ca !== undefined) {
      const own = certificate === undefined || key === undefined ? undefined : { certificate, key };
      this.tls = this.#follow<PemTexts>([ca, ...Object.values(own ?? {})], (current) =>
        readTls(ca, own, current),
      );
    }
    if (token !== undefined)
      this.token = this.#follow<string>([token], (current) => readToken(token, current));
  }

  /** Starts checking the files. The timer does not keep the process alive. */
  start(): void {
    if (this.tls === undefined && this.token === undefined) return;
    this.#timer = setInterval(() => {
      this.tls?.();
      this.token?.();
    }, FILES_POLL_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Adds the token's path to an error that reports its expiry, and returns any other error unchanged. */
  withPath(error: RailkvError): RailkvError {
    if (error.reason !== 'TOKEN_EXPIRED' || this.#tokenPath === undefined) return error;
    error.message += ` (this client reads its token from ${this.#tokenPath})`;
    return error;
  }

  #follow<T>(paths: readonly string[], read: (current?: T) => T): () => T {
    let files: FileSet<T>;
    try {
      files = new FileSet(paths, read);
    } catch (cause) {
      throw new RailkvError('INVALID_REQUEST', `the credential files are unusable: ${describe(cause)}`, {
        cause,
      });
    }
    return () => {
      const result = files.reload();
      if (typeof result === 'object')
        this.#report(
          new Error(`the renewed credentials are invalid, so the old ones stay in use: ${result.wrong}`),
        );
      return files.value;
    };
  }
}

/** Returns absolute paths, because the process may change its working directory. */
function checkedPaths({ files = {}, tls, token }: SecurityOptions): CredentialPaths {
  const invalid = (what: string) => new RailkvError('INVALID_REQUEST', what);
  const paths: Record<string, string> = {};
  if (typeof files !== 'object' || files === null)
    throw invalid('files is not an object: pass paths as { ca, certificate, key, token }');
  for (const [name, path] of Object.entries<unknown>({ ...files })) {
    if (!['ca', 'certificate', 'key', 'token'].includes(name))
      throw invalid(`files.${name} is unknown: use ca, certificate, key or token`);
    if (path === undefined) continue;
    // The value is not shown, because it may be a secret that was passed in place of its path.
    if (typeof path !== 'string' || /^$|-----BEGIN|^eyJ[\w-]+\.[\w-]+\./.test(path))
      throw invalid(`files.${name} is not the path of a file: pass contents in the options tls and token`);
    paths[name] = resolve(path);
  }
  if (files.ca !== undefined && tls !== undefined)
    throw invalid('both tls and files.ca are set: pass one of them');
  if (files.token !== undefined && token !== undefined)
    throw invalid('both token and files.token are set: pass one of them');
  if ((files.certificate === undefined) !== (files.key === undefined))
    throw invalid('only one of files.certificate and files.key is set: pass both or neither');
  if (files.certificate !== undefined && files.ca === undefined)
    throw invalid(
      "files.certificate is set without files.ca: also pass the path of the cluster's CA certificate",
    );
  return paths;
}

/** Credentials are ASCII, so removing a byte order mark and the zero bytes decodes UTF-16 too, which some shells write. */
function readAscii(path: string): string {
  return readFileSync(path, 'latin1')
    .replace(/^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)/, '')
    .replaceAll('\0', '');
}

interface PemTexts extends TlsOptions {
  readonly ca: string;
  readonly certificate?: string;
}

/** @param current The credentials in use. At the start there are none to keep, so the nodes judge the certificate. */
function readTls(
  ca: string,
  own: { readonly certificate: string; readonly key: string } | undefined,
  current: PemTexts | undefined,
): PemTexts {
  const next = {
    ca: readAscii(ca),
    ...(own && { certificate: readAscii(own.certificate), key: readAscii(own.key) }),
  };
  if (current === undefined) return next;
  const authorities = parsed(ca, () => certificatesIn(next.ca));
  if (own !== undefined) {
    const [certificate] = parsed(own.certificate, () => certificatesIn(next.certificate));
    if (!certificate.checkPrivateKey(parsed(own.key, () => createPrivateKey(next.key ?? ''))))
      throw new Error(`${own.key} is not the key of ${own.certificate}`);
    if (Date.parse(certificate.validTo) <= Date.now())
      throw new Error(`${own.certificate} expired at ${certificate.validTo}`);
    // The CA of the nodes' certificates need not be that of the clients, so this is checked only if it held before.
    const [previous] = certificatesIn(current.certificate);
    if (isSigned(previous, certificatesIn(current.ca)) && !isSigned(certificate, authorities))
      throw new Error(`${own.certificate} was not signed by a CA in ${ca}`);
  }
  new SecureChannels(next); // It throws if the TLS library rejects the files.
  return next;
}

const isSigned = (certificate: X509Certificate, authorities: readonly X509Certificate[]): boolean =>
  authorities.some(({ publicKey }) => certificate.verify(publicKey));

/** @throws Error if the text has no certificate, or an incomplete one. */
function certificatesIn(pem = ''): [X509Certificate, ...X509Certificate[]] {
  const [first, ...others] = pem
    .split(/(?=-----BEGIN CERTIFICATE)/)
    .filter((block) => block.startsWith('-----BEGIN CERTIFICATE'))
    .map((block) => new X509Certificate(block));
  if (first === undefined) throw new Error('it contains no certificate');
  return [first, ...others];
}

function parsed<T>(path: string, parse: () => T): T {
  try {
    return parse();
  } catch (cause) {
    throw new Error(`${path} is incomplete or not valid PEM: ${describe(cause)}`, { cause });
  }
}

/** A JSON Web Token with an Ed25519 signature, which has 86 characters. */
const WHOLE_TOKEN = /^[\w-]+\.([\w-]+)\.[\w-]{86}$/;

/** @param current The token in use. At the start there is none to keep, so the nodes judge the token. */
function readToken(path: string, current: string | undefined): string {
  const token = readAscii(path).trim();
  if (current === undefined) return token;
  const expiresMs = expiryOf(token);
  if (expiresMs === undefined) throw new Error(`${path} does not contain a complete token`);
  if (expiresMs <= Date.now()) throw new Error(`the token in ${path} has already expired`);
  return token;
}

function expiryOf(token: string): number | undefined {
  const [, claims = ''] = WHOLE_TOKEN.exec(token) ?? [];
  try {
    const { exp } = JSON.parse(Buffer.from(claims, 'base64url').toString()) as { readonly exp?: unknown };
    return typeof exp === 'number' ? exp * 1_000 : undefined;
  } catch {
    return undefined;
  }
}
