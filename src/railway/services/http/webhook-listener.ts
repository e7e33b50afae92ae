/**
 * A listener that serves only the webhooks of payment providers, so that it can face the internet without exposing the metrics. It
 * speaks HTTPS if it has a certificate, and rereads the files regularly, because public certificates are renewed every few weeks.
 */
import { createSecureContext } from 'node:tls';
import { type HttpParts, HttpServer, type ServerCertificate } from '../../../edge/http/http-server.js';
import { describe } from '../../../env/describe.js';
import type { Env } from '../../../env/env.js';
import { PeriodicTask } from '../../../env/periodic-task.js';
import { readKeyFile, TextFileError } from '../../../text/text-file.js';

export interface WebhookListenerOptions {
  /** The listen address, as `host:port`. */
  readonly address: string;
  /** The paths of the certificate chain and its key. Absent if a reverse proxy terminates TLS. */
  readonly tls: { readonly cert: string; readonly key: string } | undefined;
}

const RELOAD_MS = 60_000;

export class WebhookListener {
  readonly #server: HttpServer;
  readonly #reload: PeriodicTask;

  /** @throws TextFileError if the certificate cannot be used. */
  constructor(
    private readonly options: WebhookListenerOptions,
    posted: NonNullable<HttpParts['posted']>,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {
    this.#reload = new PeriodicTask(env.clock, RELOAD_MS, () => this.#reloadCertificate());
    this.#server = new HttpServer({ posted, certificate: options.tls && readCertificate(options.tls) });
  }

  get postsRefused(): number {
    return this.#server.postsRefused;
  }

  /**
   * Starts listening and returns the bound address.
   * @throws ListenError
   */
  listen(): Promise<string> {
    if (this.options.tls !== undefined) this.#reload.start();
    return this.#server.listen(this.options.address);
  }

  close(): Promise<void> {
    this.#reload.stop();
    return this.#server.close();
  }

  #reloadCertificate(): void {
    const { tls } = this.options;
    if (tls === undefined) return;
    try {
      this.#server.setCertificate(readCertificate(tls));
    } catch (error) {
      this.env.log.warn(
        { error: describe(error) },
        'webhook certificate reload failed, keeping the previous one',
      );
    }
  }
}

/** @throws TextFileError that names `listener`, if the files cannot be used. */
export function readCertificate(
  { cert, key }: NonNullable<WebhookListenerOptions['tls']>,
  listener = 'the webhook listener',
): ServerCertificate {
  try {
    const certificate = { cert: readKeyFile(cert), key: readKeyFile(key) };
    createSecureContext(certificate); // Throws if a file is not PEM, or the key belongs to another certificate.
    return certificate;
  } catch (error) {
    throw new TextFileError(
      `${listener} cannot use the certificate ${cert} with the key ${key}: ${describe(error)}`,
    );
  }
}
