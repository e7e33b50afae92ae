/** The interface of a notification channel: webhook, e-mail or console. */
import type { Contact } from '../contacts.js';
import type { HasFaults } from '../services.js';
import type { AnyMessage } from './message.js';

export interface Failure {
  /** A human-readable reason, shown after the channel's name. If the message is given up, the reason is stored in the order. */
  readonly why: string;
  /** True for a permanent failure, which is not retried. */
  readonly final?: boolean;
  /** The delay that the receiver requested before the next attempt. It holds back other messages to the receiver too. */
  readonly pauseMs?: number;
  /** True if the receiver was too busy to look at the message. It is retried after `pauseMs` or immediately, without backoff. */
  readonly deferred?: boolean;
}

export interface Channel extends Partial<HasFaults> {
  readonly name: 'webhook' | 'e-mail' | 'console';
  /** Why the channel cannot deliver anything until an operator acts. Absent if the channel is usable. */
  readonly blocker?: string;
  /** The number of concurrent attempts that one receiver gets, if it is not the default. It may change at any time. */
  readonly concurrency?: number | undefined;
  /**
   * Returns a name for the server that receives this contact's messages, such as a webhook's origin. Concurrency is limited per name,
   * so that one slow server does not delay the others.
   * @returns undefined if this channel does not reach the contact.
   */
  receiver(contact: Contact | undefined): string | undefined;
  /** Returns the contact's address at its receiver, such as the webhook's URL. It defaults to the receiver's name. */
  address?(contact: Contact | undefined): string | undefined;
  /** Completes a message before it takes one of the receiver's connections. Resolves to undefined if there is nothing to send. */
  prepare?(message: AnyMessage): Promise<AnyMessage | undefined>;
  /** Makes one delivery attempt, and resolves to undefined on success. */
  send(message: AnyMessage, contact: Contact | undefined): Promise<Failure | undefined>;
  /** Closes pooled connections. */
  close?(): void;
}
