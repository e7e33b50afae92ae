/** Converts a railkv failure to a gRPC status, with the structured details in the trailing metadata. */
import { Metadata, type StatusObject } from '@grpc/grpc-js';
import type { pb } from '../../proto/index.js';
import { STATUS_DETAILS_METADATA } from '../../proto/services.js';
import { statusFromFailure } from '../../proto/status-details.js';

export function grpcStatus(failure: pb.Failure.$Properties): StatusObject {
  const { code, message, details } = statusFromFailure(failure);
  const metadata = new Metadata();
  metadata.set(STATUS_DETAILS_METADATA, Buffer.from(details));
  return { code, details: message, metadata };
}
