/** Implements `MessagesApi` with calls to the notification service. */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { NOTIFICATIONS } from '../../proto/services.js';
import type { BuyerOption, CallOptions } from '../call-options.js';
import type { ListMessagesOptions, MessagesApi, OrderMessage } from './messages-api.js';
import type { ServiceCalls } from './service-calls.js';

export class Messages implements MessagesApi {
  constructor(private readonly services: ServiceCalls) {}

  async list(options: ListMessagesOptions = {}): Promise<readonly OrderMessage[]> {
    const { reference = '', buyer = '', limit = 0 } = options;
    const request = { reference, buyer, limit };
    const { messages } = await this.services.ask(NOTIFICATIONS.listMessages, request, options);
    return messages.map(messageFrom);
  }

  async resend(id: string, options: CallOptions & BuyerOption = {}): Promise<OrderMessage> {
    const { buyer = '' } = options;
    return messageFrom(await this.services.ask(NOTIFICATIONS.resend, { id, buyer }, options));
  }
}

const STATES: readonly OrderMessage['state'][] = ['waiting', 'told', 'given up', 'nobody to tell'];

function messageFrom(message: pb.Message.$Properties): OrderMessage {
  const state = STATES.find((each) => each === message.state);
  if (state === undefined)
    throw new RailkvError(
      'INTERNAL',
      `the service returned the unknown notification state ${message.state}: upgrade this client`,
    );
  return {
    id: message.id ?? '',
    reference: message.reference ?? '',
    buyer: message.buyer ?? '',
    revision: message.revision ?? 0,
    kind: message.kind ?? '',
    state,
    ...(message.failure && { failure: message.failure }),
    atMs: message.atMs ?? 0,
  };
}
