/** Helpers for tests of gRPC servers: an environment with the real clock and a silent logger, and a minimal unary client. */
import { type Client, Metadata, type ServiceError } from '@grpc/grpc-js';
import { type Env, silentLogger } from '../../env/env.js';
import type { RailkvError } from '../../proto/errors.js';
import { CALLER_METADATA, type Method, STATUS_DETAILS_METADATA } from '../../proto/services.js';
import { errorFromStatus } from '../../proto/status-details.js';

export const testEnv: Env = {
  clock: {
    wallMs: () => Date.now(),
    monotonicMs: () => performance.now(),
    after: (delayMs, callback) => {
      const timer = setTimeout(callback, delayMs);
      return { cancel: () => clearTimeout(timer) };
    },
    soon: (callback) => {
      setImmediate(callback);
    },
  },
  random: { next: () => 0.5 },
  log: silentLogger,
  fatal: (reason) => {
    throw new Error(reason);
  },
};

export function callerMetadata(extra: Record<string, string> = {}): Metadata {
  const metadata = new Metadata();
  for (const [key, value] of Object.entries({ [CALLER_METADATA]: 'test', ...extra }))
    metadata.set(key, value);
  return metadata;
}

export function railkvError(error: ServiceError): RailkvError {
  const [details] = error.metadata.get(STATUS_DETAILS_METADATA);
  return errorFromStatus(error.code, error.details, Buffer.isBuffer(details) ? details : undefined);
}

/** Makes one unary call. If the call fails, the promise rejects with a RailkvError. */
export function call<Req, DReq extends Req, Res, DRes extends Res>(
  client: Client,
  method: Method<Req, DReq, Res, DRes>,
  request: Req,
  metadata = callerMetadata(),
  deadlineMs?: number,
): Promise<DRes> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      request,
      metadata,
      deadlineMs === undefined ? {} : { deadline: deadlineMs },
      (error, response) => {
        if (error) reject(railkvError(error));
        else if (response === undefined) reject(new Error('no response'));
        else resolve(response);
      },
    );
  });
}
