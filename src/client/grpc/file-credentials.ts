/**
 * Reads a client's credentials from files, and reloads them when they change. The files are checked before each call, so that a
 * renewal in the last moment is used, and by a timer, so that an invalid renewal is reported before the old credentials expire.
 */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe } from '../../env/describe.js';
import { FILES_POLL_MS, FileSet, type ReloadResult } from '../../env/file-set.js';
import { field, parseJson } from '../../env/json.js';
import { TlsFiles } from '../../env/tls-files.js';
import { RailkvError } from '../../proto/errors.js';
import type { CredentialPaths, SecurityOptions, TlsOptions } from '../options.js';
import { mismatchOf } from './channel-credentials.js';

export class FileCredentials {
  /** Returns the current certificates. It is undefined if they do not come from files. */
  readonly tls: (() => TlsOptions) | undefined;
  /** Returns the current token. It is undefined if the token does not come from a file. */
  readonly token: (() => string) | undefined;
  readonly #tokenPath: string | undefined;
  readonly #report: (error: Error) => void;
  readonly #tlsFiles: TlsFiles | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** @throws RailkvError INVALID_REQUEST if a file cannot be read, or if the options contradict each other. */
  constructor(options: SecurityOptions) {
    const { ca, certificate, key, token } = checkedPaths(options);
    this.#report = options.onReloadError ?? (({ message }) => process.emitWarning(message, 'RailkvWarning'));
    this.#tokenPath = token;
    const mismatch = typeof options.tls === 'object' ? mismatchOf(options.tls) : undefined;
    if (mismatch !== undefined) this.#report(new Error(mismatch));
    if (ca !== undefined) {
      const own = certificate === undefined || key === undefined ? undefined : { cert: certificate, key };
      // The CA of the nodes' certificates need not be that of the clients.
      const optional = ['trust', 'usage'] as const;
      this.#tlsFiles = opened(
        () =>
          new TlsFiles({ ca, own, usages: ['client'], optional, read: readAscii, nowMs: () => Date.now() }),
      );
      this.tls = oncePerTurn(this.#followTls(this.#tlsFiles));
    }
    if (token !== undefined) {
      const file = opened(() => followToken(token));
      this.token = oncePerTurn(() => {
        this.#reportAll([file.reload()]);
        return file.value;
      });
    }
  }

  /** Starts checking the files. The timer does not keep the process alive. */
  start(): void {
    if (this.tls === undefined && this.token === undefined) return;
    this.#timer = setInterval(() => {
      this.#reportAll(this.#tlsFiles?.reload(true) ?? []);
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

  #followTls(files: TlsFiles): () => TlsOptions {
    for (const { state, why } of files.report('client').findings)
      if (state === 'faulty') this.#report(new Error(why));
    const read = (): TlsOptions => {
      const { ca, cert, key } = files.current;
      return { ca, ...(cert !== '' && { certificate: cert, key }) };
    };
    let tls = read();
    files.onChange(() => {
      tls = read();
    });
    return () => {
      this.#reportAll(files.reload());
      return tls;
    };
  }

  #reportAll(results: readonly ReloadResult[]): void {
    for (const result of results)
      if (typeof result === 'object')
        this.#report(
          new Error(`the renewed credentials are invalid, so the old ones stay in use: ${result.wrong}`),
        );
  }
}

function opened<Files>(open: () => Files): Files {
  try {
    return open();
  } catch (cause) {
    throw new RailkvError('INVALID_REQUEST', `the credential files are unusable: ${describe(cause)}`, {
      cause,
    });
  }
}

/** Returns absolute paths, because the process may change its working directory. */
/** Every request asks for the credentials. Those that begin in one turn of the event loop share one look at the files. */
function oncePerTurn<T>(read: () => T): () => T {
  let known: { readonly value: T } | undefined;
  return () => {
    if (known !== undefined) return known.value;
    known = { value: read() };
    setImmediate(() => {
      known = undefined;
    }).unref();
    return known.value;
  };
}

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

/** Follows a token file. A renewal is refused if it is incomplete or has expired. */
export const followToken = (path: string): FileSet<string> =>
  new FileSet<string>([path], (current) => readToken(path, current));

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
  const exp = field(parseJson(Buffer.from(claims, 'base64url').toString()), 'exp');
  return typeof exp === 'number' ? exp * 1_000 : undefined;
}
