/** Follow: what a service says on its stream, and the orders that it is given. */
import { decodeRequest } from '../../edge/grpc/method-handlers.js';
import { OWED } from '../../proto/services.js';
import type { OwedService } from '../node-api.js';
import type { BatchStream, TakeBatch } from './batch-streams.js';

export const takeFollowers =
  (owed: OwedService) =>
  (stream: BatchStream): TakeBatch => {
    const followed = owed.follow((batch) => stream.reply(0, [OWED.follow.responseSerialize(batch)]));
    stream.ended = () => followed.end();
    return (bytes) => followed.take(decodeRequest(OWED.follow.requestDeserialize, bytes));
  };
