/** The e-mail channel. It renders a message in the buyer's language and passes it to a mail server. */

import type { Clock } from '../../../env/env.js';
import { type Contact, DEFAULT_LANGUAGE } from '../contacts.js';
import type { Fault } from '../services.js';
import type { BookingMail } from './booking-mail.js';
import type { Channel, Failure } from './channel.js';
import { type MailContent, type MailSender, mailContent } from './mail-content.js';
import type { AnyMessage } from './message.js';
import type { Templates } from './templates.js';

/** A failure is reported as a fault for at most this long, because another process may have delivered the e-mail since. */
const FAULT_MS_MAX = 3_600_000;

export interface Mail extends MailContent {
  readonly to: string;
  /** The local part of the Message-ID header. The mailer appends the sender's domain. */
  readonly id: string;
}

export interface MailFailure extends Failure {
  /** Set if the failure is likely to affect every e-mail. It holds the reason for the failure, with buyers' addresses removed. */
  readonly serverFault?: string;
}

export interface Mailer {
  /** The number of e-mails that can be sent at this moment without waiting for a connection. */
  readonly concurrency: number;
  /** Resolves to undefined if the mail server accepted the e-mail. */
  send(mail: Mail): Promise<MailFailure | undefined>;
  close?(): void;
}

const NO_SERVER = 'the services have no mail server';

export class MailChannel implements Channel {
  readonly name = 'e-mail';
  readonly blocker?: string;
  /** The last failure of the server, unless it has accepted an e-mail since. */
  #failed: { readonly why: string; readonly atMs: number } | undefined;

  /** @param mailer If undefined, e-mail notifications stay pending until a mail server is configured. */
  constructor(
    private readonly mailer: Mailer | undefined,
    private readonly templates: Templates,
    private readonly clock: Clock,
    private readonly sender: MailSender = {},
    private readonly bookings?: BookingMail,
  ) {
    if (mailer === undefined) this.blocker = NO_SERVER;
  }

  get concurrency(): number | undefined {
    return this.mailer?.concurrency;
  }

  /** All e-mail counts as one receiver, because it all goes through one server. */
  receiver(contact: Contact | undefined): string | undefined {
    return contact?.email === undefined ? undefined : this.name;
  }

  address(contact: Contact | undefined): string | undefined {
    return contact?.email;
  }

  async prepare(message: AnyMessage): Promise<AnyMessage | undefined> {
    return this.bookings === undefined ? message : await this.bookings.adapt(message);
  }

  async send(message: AnyMessage, contact: Contact | undefined): Promise<Failure | undefined> {
    const { email = '', language = DEFAULT_LANGUAGE } = contact ?? {};
    const failure: MailFailure | undefined =
      this.mailer === undefined
        ? { why: NO_SERVER, serverFault: NO_SERVER }
        : await this.mailer.send({
            to: email,
            id: message.id,
            ...(await mailContent(message, this.templates, language, this.sender)),
          });
    if (failure === undefined) this.#failed = undefined;
    else if (failure.serverFault !== undefined)
      this.#failed = { why: failure.serverFault, atMs: this.clock.monotonicMs() };
    return failure;
  }

  faults(): readonly Fault[] {
    if (this.#failed === undefined || this.clock.monotonicMs() - this.#failed.atMs > FAULT_MS_MAX) return [];
    const step = this.mailer === undefined ? 'set' : 'check the mail server and';
    return [
      {
        kind: 'mail-failing',
        cause: `e-mails to buyers are delayed: ${this.#failed.why}`,
        next: `${step} services.mail in the cluster file; the e-mails are retried for three days`,
      },
    ];
  }

  close(): void {
    this.mailer?.close?.();
  }
}
