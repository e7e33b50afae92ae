/** QueryStream: carries batches of queries, which are otherwise unary calls, over one stream and relays them to the node's thread. */
import type { BatchStream, TakeBatch } from '../../edge/grpc/batch-streams.js';
import { type StreamedMethod, takeCalls } from '../../edge/grpc/call-stream.js';
import type { HandlerParts } from '../../edge/grpc/method-handlers.js';
import { QUERIES, RPCS, TICKETS } from '../../proto/services.js';
import type { Relay } from '../relay/relay.js';

/**
 * With this many queries unanswered, the stream is read only as fast as the node's thread accepts them. A burst of cheap queries
 * then waits in the connection instead of being rejected by admission control.
 */
const READ_AHEAD = 256;

export function takeQueries(parts: HandlerParts, relay: Relay): (stream: BatchStream) => TakeBatch {
  const begin: StreamedMethod['begin'] = (...call) => relay.begin(...call);
  const methods = [...RPCS.values()]
    .filter(({ path }) => QUERIES.has(path))
    .map((rpc) => ({ ...rpc, begin }));
  const takerOf = takeCalls(parts, TICKETS.queryStream.path, methods);
  return (stream) => {
    const take = takerOf(stream);
    return (bytes) => {
      take(bytes);
      if (stream.unanswered >= READ_AHEAD) relay.caughtUp(stream.hold(), stream.caller.id);
    };
  };
}
