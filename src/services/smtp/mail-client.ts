/** Hands mail to a server, over a few connections that stay open. */
import { createTransport, type NodemailerError } from 'nodemailer';
import { describe } from '../../env/describe.js';
import type { Mail, Mailer } from '../notifications/mail-way.js';
import type { Failure } from '../notifications/way.js';

const CONNECTIONS_MAX = 10;
const ANSWER_MS_MAX = 15_000;
/** Over all answers, and what waits for a connection before it. */
const MAIL_MS_MAX = 25_000;

export interface MailServer {
  /** `smtps://name:password@mail.example.com`, or `smtp://` with a port for one that begins without TLS. */
  readonly url: string;
  /** Who sends: `Tickets <tickets@railway.example>`. */
  readonly from: string;
}

/** Commands of SMTP that are about one mail: their refusal is final. Others may be the server's trouble. */
const OF_ONE_MAIL: readonly string[] = ['RCPT TO', 'DATA'];

export class MailClient implements Mailer {
  readonly #transport;
  readonly #domain: string;

  constructor(private readonly server: MailServer) {
    this.#domain = /@([^@<>\s]+)>?\s*$/.exec(server.from)?.[1] ?? 'railkv';
    this.#transport = createTransport({
      url: server.url,
      pool: true,
      maxConnections: CONNECTIONS_MAX,
      maxRequeues: 1, // where the server has closed a connection that was kept for the next mail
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
  const final = permanent === true && OF_ONE_MAIL.includes(command);
  return { why: describe(error), ...(final && { final }) };
}
