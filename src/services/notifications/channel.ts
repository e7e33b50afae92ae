/** The interface of a notification channel: webhook, e-mail or console. */
import type { Contact } from '../contacts.js';
import type { Message } from './message.js';

export interface Failure {
  /** A human-readable reason, shown after the channel's name. If the message is given up, the reason is stored in the order. */
  readonly why: string;
  /** True for a permanent failure, which is not retried. */
  readonly final?: boolean;
  /** The delay that the receiver requested before the next attempt. */
  readonly pauseMs?: number;
}

export interface Channel {
  readonly name: 'webhook' | 'e-mail' | 'console';
  /** Why the channel cannot deliver anything until an operator acts. Absent if the channel is usable. */
  readonly blocker?: string;
  /**
   * Returns a name for the server that receives this contact's messages, such as a webhook's origin. Concurrency is limited per name,
   * so that one slow server does not delay the others.
   * @returns undefined if this channel does not reach the contact.
   */
  receiver(contact: Contact | undefined): string | undefined;
  /** Makes one delivery attempt, and resolves to undefined on success. */
  send(message: Message, contact: Contact | undefined): Promise<Failure | undefined>;
  /** Closes pooled connections. */
  close?(): void;
}
