/**
 * The certificate of a listener that faces the internet. It is checked only for its key, its dates and its hosts, because browsers and
 * payment providers verify it with their own CAs.
 */
import type { KeyPairPaths } from '../../env/certificate-faults.js';
import type { Env } from '../../env/env.js';
import { TlsFiles } from '../../env/tls-files.js';
import { CredentialWatch } from '../identity/credential-watch.js';
import type { ServerCertificate } from './http-server.js';

export interface PublicCertificateOptions {
  /** Its name in the log and in the credential report. */
  readonly use: 'https' | 'webhooks';
  readonly own: KeyPairPaths;
  /** The hosts of the listener's public URLs. */
  readonly hosts: readonly string[];
  readonly read: (path: string) => string;
}

export class PublicCertificate extends CredentialWatch {
  readonly #files: TlsFiles;

  /** @throws Error If a file is missing or malformed, or if the key belongs to another certificate. */
  constructor(env: Pick<Env, 'clock' | 'log'>, { use, ...options }: PublicCertificateOptions) {
    super(env, `renew it at its issuer, and replace ${options.own.cert} and its key`);
    // A load balancer may serve the public URL with a certificate of its own.
    const optional = options.hosts.map((host) => `host ${host}` as const);
    this.#files = this.watch(use, new TlsFiles({ ...options, optional, nowMs: env.clock.wallMs }));
  }

  get current(): ServerCertificate {
    const { cert, key } = this.#files.current;
    return { cert, key };
  }

  onChange(listener: (certificate: ServerCertificate) => void): void {
    this.#files.onChange(() => listener(this.current));
  }
}
