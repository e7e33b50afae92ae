/** The e-mail channel. It renders a message in the buyer's language and passes it to a mail server. */
import type { Contact } from '../contacts.js';
import type { Channel, Failure } from './channel.js';
import type { Message } from './message.js';
import type { Templates } from './templates.js';

export interface Mail {
  readonly to: string;
  readonly subject: string;
  readonly text: string;
  /** The local part of the Message-ID header. The mailer appends the sender's domain. */
  readonly id: string;
}

export interface Mailer {
  /** Resolves to undefined if the mail server accepted the e-mail. */
  send(mail: Mail): Promise<Failure | undefined>;
  close?(): void;
}

export class MailChannel implements Channel {
  readonly name = 'e-mail';
  readonly blocker?: string;

  /** @param mailer If undefined, e-mail notifications stay pending until a mail server is configured. */
  constructor(
    private readonly mailer: Mailer | undefined,
    private readonly templates: Templates,
  ) {
    if (mailer === undefined) this.blocker = 'the services have no mail server';
  }

  /** All e-mail counts as one receiver, because it all goes through one server. */
  receiver(contact: Contact | undefined): string | undefined {
    return contact?.email === undefined ? undefined : this.name;
  }

  async send(message: Message, contact: Contact | undefined): Promise<Failure | undefined> {
    const { email = '', language = 'zh' } = contact ?? {};
    if (this.mailer === undefined) return { why: this.blocker ?? '' };
    return await this.mailer.send({ to: email, id: message.id, ...this.templates.render(message, language) });
  }

  close(): void {
    this.mailer?.close?.();
  }
}
