/**
 * A listener that serves only the webhooks of payment providers, so that it can face the internet without exposing the metrics. It
 * speaks HTTPS if it has a certificate, and reloads the files when they change, because public certificates are renewed every few weeks.
 */
import { type HttpParts, HttpServer } from '../../../edge/http/http-server.js';
import { PublicCertificate } from '../../../edge/http/public-certificate.js';
import type { CredentialReport } from '../../../env/credential-report.js';
import { describe } from '../../../env/describe.js';
import type { Env } from '../../../env/env.js';
import { readKeyFile, TextFileError } from '../../../text/text-file.js';

export interface WebhookListenerOptions {
  /** The listen address, as `host:port`. */
  readonly address: string;
  /** The paths of the certificate chain and its key. Absent if a reverse proxy terminates TLS. */
  readonly tls: { readonly cert: string; readonly key: string } | undefined;
}

export class WebhookListener {
  readonly #server: HttpServer;
  readonly #certificate: PublicCertificate | undefined;

  /** @throws TextFileError if the certificate cannot be used. */
  constructor(
    private readonly options: WebhookListenerOptions,
    posted: NonNullable<HttpParts['posted']>,
    env: Pick<Env, 'clock' | 'log'>,
  ) {
    const { tls } = options;
    try {
      this.#certificate =
        tls && new PublicCertificate(env, { use: 'webhooks', own: tls, hosts: [], read: readKeyFile });
    } catch (error) {
      throw new TextFileError(`the webhook listener cannot use the certificate: ${describe(error)}`);
    }
    this.#server = new HttpServer({ posted, certificate: this.#certificate?.current });
    this.#certificate?.onChange((renewed) => this.#server.setCertificate(renewed));
  }

  get postsRefused(): number {
    return this.#server.postsRefused;
  }

  /**
   * Starts listening and returns the bound address.
   * @throws ListenError
   */
  listen(): Promise<string> {
    this.#certificate?.start();
    return this.#server.listen(this.options.address);
  }

  close(): Promise<void> {
    this.#certificate?.stop();
    return this.#server.close();
  }

  credentials(): CredentialReport | undefined {
    return this.#certificate?.report();
  }
}
