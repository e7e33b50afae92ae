/** Sends e-mail through an SMTP server, over a small pool of persistent connections. */
import { createTransport, type NodemailerError } from 'nodemailer';
import { describe } from '../../env/describe.js';
import type { Failure } from '../notifications/channel.js';
import type { Mail, Mailer } from '../notifications/mail-channel.js';

const CONNECTIONS_MAX = 10;
const ANSWER_MS_MAX = 15_000;
/** The time limit for one e-mail, including the wait for a connection and all SMTP responses. */
const MAIL_MS_MAX = 25_000;

export interface MailServer {
  /** `smtps://name:password@mail.example.com`, or `smtp://` with a port for a server whose connections start without TLS. */
  readonly url: string;
  /** The sender, such as `Tickets <tickets@railway.example>`. */
  readonly from: string;
  readonly password?: string | undefined;
  readonly connections?: number | undefined;
}

/** A permanent rejection of these SMTP commands concerns one e-mail, so it is not retried. Other rejections may be server faults. */
const PER_MAIL_COMMANDS: readonly string[] = ['RCPT TO', 'DATA'];

export class MailClient implements Mailer {
  readonly #transport;
  readonly #domain: string;

  constructor(private readonly server: MailServer) {
    this.#domain = /@([^@<>\s]+)>?\s*$/.exec(server.from)?.[1] ?? 'railkv';
    this.#transport = createTransport({
      url: server.url,
      pool: true,
      maxConnections: CONNECTIONS_MAX,
      maxRequeues: 1, // Retry once, because the server may have closed an idle pooled connection.
      connectionTimeout: ANSWER_MS_MAX,
      greetingTimeout: ANSWER_MS_MAX,
      socketTimeout: ANSWER_MS_MAX,
      disableFileAccess: true,
      disableUrlAccess: true,
    });
  }

  async send({ to, subject, text, id }: Mail): Promise<Failure | undefined> {
    try {
      await this.#transport.sendMail({
        from: this.server.from,
        to: { name: '', address: to },
        subject,
        text,
        messageId: `<${id}@${this.#domain}>`,
        headers: { 'Auto-Submitted': 'auto-generated' },
        signal: AbortSignal.timeout(MAIL_MS_MAX),
      });
      return undefined;
    } catch (error) {
      return mailFailureOf(error);
    }
  }

  close(): void {
    this.#transport.close();
  }
}

function mailFailureOf(error: unknown): Failure {
  const { permanent, command = '' } = error as NodemailerError;
  const final = permanent === true && PER_MAIL_COMMANDS.includes(command);
  return { why: describe(error), ...(final && { final }) };
}
