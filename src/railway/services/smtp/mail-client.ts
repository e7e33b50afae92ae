/** Sends e-mail through an SMTP server, over a small pool of persistent connections. */
import { createHash } from 'node:crypto';
import { domainToASCII } from 'node:url';
import { createTransport } from 'nodemailer';
import { parseConnectionUrl } from 'nodemailer/lib/shared';
import SMTPConnection from 'nodemailer/lib/smtp-connection';
import { isLoopback } from '../../../edge/address.js';
import type { Mail, Mailer, MailFailure } from '../notifications/mail-channel.js';
import { isCrowded, mailFailureOf } from './smtp-failures.js';

const CONNECTIONS_DEFAULT = 10;
/** A header line has at most 998 bytes (RFC 5322, section 2.1.1), and a Message-ID cannot be folded. */
const MESSAGE_ID_LENGTH_MAX = 900;

export interface MailServer {
  /** `smtps://name@mail.example.com`, or `smtp://` for a server whose connections start without TLS. It may include a password. */
  readonly url: string;
  /** The sender, such as `Tickets <tickets@railway.example>`. */
  readonly from: string;
  /** The password of the user that `url` names. */
  readonly password?: string | undefined;
  /** The maximum number of connections. */
  readonly connections?: number | undefined;
}

export const MAIL_TIMES = {
  /** The time limit for connecting and for the server's greeting. */
  connectMs: 30_000,
  /**
   * The time limit for each later response. RFC 5321, section 4.5.3.2.6, asks for ten minutes after the data, because the server
   * usually has the e-mail by then and a retry would deliver it twice.
   */
  responseMs: 10 * 60_000,
  /** An unused connection is closed after this time, because it counts against the server's limit for all service processes. */
  idleMs: 30_000,
  /** The pause after the server has refused even a single connection. */
  busyMs: 5_000,
  /** How long an observation about the server (its connection limit and its extensions) is relied on. */
  observedMs: 60_000,
};

interface Observed<T> {
  readonly value: T;
  readonly untilMs: number;
}

/** Returns nodemailer's options. Parameters in the URL's query take precedence, as nodemailer documents. */
export function smtpOptionsOf({ url, password, connections }: MailServer, times = MAIL_TIMES) {
  const { auth, ...named } = parseConnectionUrl(url);
  return {
    maxConnections: connections ?? CONNECTIONS_DEFAULT,
    maxRequeues: 1, // Retry once, because the server may have closed an idle pooled connection.
    connectionTimeout: times.connectMs,
    greetingTimeout: times.connectMs,
    socketTimeout: times.responseMs,
    idleTimeout: times.idleMs,
    // Otherwise a server or middlebox that omits STARTTLS would receive the password in plain text.
    requireTLS: auth !== undefined && !isLoopback(named.host ?? ''),
    ...named,
    ...(auth && { auth: { user: auth.user, pass: password ?? auth.pass } }),
    disableFileAccess: true,
    disableUrlAccess: true,
  };
}

export class MailClient implements Mailer {
  readonly #options;
  readonly #transport;
  readonly #domain: string;
  #sending = 0;
  #connectionLimit: Observed<number> | undefined;
  #takesUtf8: Observed<boolean> | undefined;

  constructor(
    private readonly server: MailServer,
    private readonly times = MAIL_TIMES,
  ) {
    this.#domain = domainToASCII(/@([^@<>\s]+)>?\s*$/.exec(server.from)?.[1] ?? '') || 'railkv';
    this.#options = smtpOptionsOf(server, times);
    this.#transport = createTransport({ ...this.#options, pool: true });
  }

  get concurrency(): number {
    return current(this.#connectionLimit) ?? this.#options.maxConnections;
  }

  async send({ to, subject, text, html, attachments = [], id }: Mail): Promise<MailFailure | undefined> {
    // nodemailer would replace the character with a space, and send the e-mail to another mailbox.
    if (/\p{Cc}/u.test(to)) return { why: 'the address contains a control character', final: true };
    this.#sending += 1;
    try {
      const unsupported = await this.#unsupportedAddress(to);
      if (unsupported !== undefined) return unsupported;
      const { ehlo = [] } = await this.#transport.sendMail({
        from: this.server.from,
        to: { name: '', address: to },
        subject,
        text,
        ...(html && { html }),
        attachments: [...attachments],
        messageId: this.#messageId(id),
        headers: { 'Auto-Submitted': 'auto-generated' },
      });
      this.#takesUtf8 = this.#observed(SMTPUTF8.test(ehlo.join('\n')));
      return undefined;
    } catch (error) {
      const failure = mailFailureOf(error, to, this.#options.auth);
      return isCrowded(error) ? this.#crowded(failure) : failure;
    } finally {
      this.#sending -= 1;
    }
  }

  close(): void {
    this.#transport.close();
  }

  /**
   * Handles a connection that the server refused. If other e-mails are being sent, their number is taken as the server's
   * connection limit. If none is, the server is busy with other clients.
   */
  #crowded(failure: MailFailure): MailFailure {
    const others = this.#sending - 1;
    this.#connectionLimit = this.#observed(Math.max(1, Math.min(others, this.concurrency)));
    return others > 0
      ? { why: failure.why, deferred: true }
      : { ...failure, deferred: true, pauseMs: this.times.busyMs };
  }

  /** RFC 6531 forbids sending a non-ASCII mailbox name to a server without SMTPUTF8. A domain needs no support, because it has an ASCII form. */
  async #unsupportedAddress(to: string): Promise<MailFailure | undefined> {
    const [ofRecipient, ofSender] = [to, this.server.from].map((address) => NON_ASCII_MAILBOX.test(address));
    if (!ofRecipient && !ofSender) return undefined;
    const takesUtf8 = current(this.#takesUtf8) ?? SMTPUTF8.test(await this.#extensions());
    if (current(this.#takesUtf8) === undefined) this.#takesUtf8 = this.#observed(takesUtf8);
    if (takesUtf8) return undefined;
    const why = `the mail server lacks SMTPUTF8, which the non-ASCII address of the ${ofSender ? 'sender' : 'recipient'} needs`;
    return ofSender ? { why, serverFault: why } : { why, final: true };
  }

  /** Connects only to read the server's response to EHLO, which the pool does not reveal before it has sent an e-mail. */
  async #extensions(): Promise<string> {
    const connection = new SMTPConnection(this.#options);
    try {
      await new Promise<void>((resolve, reject) => {
        connection.on('error', reject);
        connection.connect((error) => (error ? reject(error) : resolve()));
      });
      return connection.lastServerResponse || '';
    } finally {
      connection.close();
    }
  }

  #messageId(id: string): string {
    const fits = id.length + this.#domain.length <= MESSAGE_ID_LENGTH_MAX;
    return `<${fits ? id : createHash('sha256').update(id).digest('hex')}@${this.#domain}>`;
  }

  #observed<T>(value: T): Observed<T> {
    return { value, untilMs: performance.now() + this.times.observedMs };
  }
}

const SMTPUTF8 = /^(250[ -])?SMTPUTF8\b/im;
/** Matches a non-ASCII character in the part of an address before its `@`, but not in a display name. */
const NON_ASCII_MAILBOX = /\P{ASCII}[^\s<>@]*@[^@]*$/u;

const current = <T>(observed: Observed<T> | undefined): T | undefined =>
  observed !== undefined && observed.untilMs > performance.now() ? observed.value : undefined;
