/** The console channel, for local clusters. It prints one line for each message, even if the buyer has set no contact. */
import type { Contact } from '../contacts.js';
import type { Channel } from './channel.js';
import type { AnyMessage } from './message.js';
import type { Templates } from './templates.js';

export class ConsoleChannel implements Channel {
  readonly name = 'console';

  constructor(
    private readonly write: (line: string) => void,
    private readonly templates: Templates,
  ) {}

  receiver(): string {
    return this.name;
  }

  async send(message: AnyMessage, contact: Contact | undefined): Promise<undefined> {
    const { subject } = this.templates.render(message, contact?.language ?? 'en');
    const about =
      message.kind === 'lost' ? message.reference : `${message.order.reference}#${message.revision}`;
    this.write(`message to ${message.buyer}: ${subject}  ${about}`);
  }
}
