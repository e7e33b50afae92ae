/** The Follow stream: relays an outbox consumer's requests to the node's thread, and the node's task batches to the consumer. */

import type { BatchStream, TakeBatch } from '../../edge/grpc/batch-streams.js';
import { OWED } from '../../proto/services.js';
import { NO_MESSAGE } from '../relay/call-messages.js';
import type { Relay } from '../relay/relay.js';

export const takeConsumers =
  (relay: Relay) =>
  (stream: BatchStream): TakeBatch => {
    const context = { path: OWED.follow.path, caller: stream.caller, deadlineMs: Number.POSITIVE_INFINITY };
    const followed = relay.stream(context, NO_MESSAGE, {
      part: (batch) => stream.reply(0, [Buffer.from(batch)]),
      failed: (error) => stream.fail(error),
    });
    stream.ended = followed.cancel;
    return (bytes) => {
      stream.expect(1);
      followed.more(bytes);
      relay.caughtUp(() => stream.reply(1, []));
    };
  };
