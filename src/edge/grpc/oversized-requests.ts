/**
 * Rejects an oversized typed call as invalid. grpc-js would send RESOURCE_EXHAUSTED, which asks for a retry that can never succeed.
 * Other methods keep that status, because the SDK reads the size from it and divides its batch.
 */
import { type ServerInterceptingCall, type ServerInterceptor, status } from '@grpc/grpc-js';
import { KEYS, TYPED_CALLS } from '../../proto/services.js';
import { grpcStatus } from './call-status.js';

const PATHS: ReadonlySet<string> = new Set([...TYPED_CALLS, KEYS.watch].map(({ path }) => path));

/** It must be the first interceptor. It replaces a method of the call, because the statuses of grpc-js itself pass no responder. */
export function rejectOversized(bytesMax: number): ServerInterceptor {
  const failure = {
    reason: 'INVALID_REQUEST',
    message: `the request has more than ${bytesMax} bytes: divide it into several`,
    metadata: { field: 'request' },
  };
  return ({ path }, call) => {
    if (PATHS.has(path)) {
      const send = call.sendStatus.bind(call);
      call.sendStatus = (sent) =>
        send(sent.code === status.RESOURCE_EXHAUSTED && !sent.metadata ? grpcStatus(failure) : sent);
    }
    return call as unknown as ServerInterceptingCall;
  };
}
