/**
 * Converts a RailkvError to and from a gRPC status. The trailer `grpc-status-details-bin` holds a google.rpc.Status with an
 * ErrorInfo (domain `railkv`), a RetryInfo, a railkv.v1.Failure, and the railkv.v1.Order that it is about. Only the Failure carries the current routes. A status from
 * another source maps to the closest reason. The conversion never throws, because it already runs on the error path.
 */
import { attachOrderMessage, orderMessageOf } from './error-order.js';
import { ERROR_DOMAIN, ERRORS, isReason, RailkvError, type Reason } from './errors.js';
import { pb, rpc, type wellKnown } from './index.js';

const TYPE = 'type.googleapis.com/';
const ERROR_INFO = `${TYPE}google.rpc.ErrorInfo`;
const RETRY_INFO = `${TYPE}google.rpc.RetryInfo`;
const ORDER = `${TYPE}railkv.v1.Order`;
const FAILURE = `${TYPE}railkv.v1.Failure`;

/** The values that a gRPC library needs to fail a call. */
export interface WireStatus {
  readonly code: number;
  readonly message: string;
  /** An encoded google.rpc.Status, for the trailer `grpc-status-details-bin`. */
  readonly details: Uint8Array;
}

/**
 * The status message is percent-encoded in an HTTP trailer, which takes up to nine bytes per character. A longer message is
 * truncated there, and appears in full in the details.
 */
const MESSAGE_CHARACTERS_MAX = 512;
/**
 * All trailers of a call share the client's header limit, often 16 KiB, and the details are sent in base64 in addition to the
 * message.
 */
const DETAILS_BYTES_MAX = 6 * 1_024;

export function statusFromFailure(given: pb.Failure.$Properties): WireStatus {
  const failure = { ...given, ...wellFormedTexts(given.message, given.metadata) };
  const text = failure.reason ?? '';
  const reason: Reason = isReason(text) ? text : 'INTERNAL';
  let full = encodeDetails(reason, failure);
  if (full.length > DETAILS_BYTES_MAX && failure.order)
    full = encodeDetails(reason, { ...failure, order: null });
  return {
    code: ERRORS[reason].grpc,
    message: truncate(failure.message),
    details: full.length <= DETAILS_BYTES_MAX ? full : encodeDetails(reason, shortened(failure)),
  };
}

/** Converts an error to a Failure. A status is built from it, and an item of a batch, which has no status, carries it directly. */
export function failureFromError(error: RailkvError): pb.Failure.$Properties {
  const order = orderMessageOf(error);
  return {
    reason: error.reason,
    ...wellFormedTexts(error.message, error.metadata),
    retryAfterMs: error.retryAfterMs,
    routes: [...error.routes],
    ...(order && { order: pb.Order.encode(order).finish() }),
  };
}

export function errorFromFailure(failure: pb.Failure.$Properties): RailkvError {
  const reason = failure.reason ?? '';
  const known = isReason(reason);
  const error = new RailkvError(
    known ? reason : 'INTERNAL',
    known ? (failure.message ?? '') : `unknown reason ${reason}: ${failure.message ?? ''}`,
    {
      metadata: { ...failure.metadata },
      retryAfterMs: failure.retryAfterMs ?? 0,
      routes: failure.routes ?? [],
    },
  );
  return failure.order?.length ? attachOrderMessage(error, pb.Order.decode(failure.order)) : error;
}

/**
 * Converts the status of a failed call to an error. A status without details did not come from railkv. For a command, such an
 * error (UNREACHABLE, DEADLINE_EXCEEDED or INTERNAL) leaves the outcome unknown.
 * @param details The bytes of `grpc-status-details-bin`, if there were any.
 * @param limit The setting that limits the message size on this connection, for the text of MESSAGE_TOO_LARGE.
 */
export function errorFromStatus(
  code: number,
  message: string,
  details: Uint8Array | undefined,
  limit: 'clientMessage' | 'peerMessage' = 'clientMessage',
): RailkvError {
  return (details && errorFromDetails(details)) ?? errorWithoutDetails(code, message, limit);
}

/** Matches the text with which gRPC libraries reject an oversized message before railkv sees it. grpc-js includes both sizes. */
const TOO_LARGE = /message (?:larger than max|exceeds maximum size)(?:.*\((\d+) vs\.? (\d+)\))?/;

function errorWithoutDetails(code: number, message: string, limit: string): RailkvError {
  const tooLarge = code === ERRORS.MESSAGE_TOO_LARGE.grpc ? TOO_LARGE.exec(message) : null;
  if (tooLarge === null) return new RailkvError(reasonFromCode(code), message);
  const [, bytes, bytesMax] = tooLarge;
  if (bytes === undefined || bytesMax === undefined) return new RailkvError('MESSAGE_TOO_LARGE', message);
  return new RailkvError(
    'MESSAGE_TOO_LARGE',
    `a message of ${bytes} bytes exceeds the receiver's limit of ${bytesMax} bytes: send less at a time (limits.${limit})`,
    { metadata: { bytes, bytesMax } },
  );
}

function errorFromDetails(bytes: Uint8Array): RailkvError | undefined {
  try {
    const status = rpc.Status.decode(bytes);
    let info: rpc.ErrorInfo | undefined;
    let retryAfterMs = 0;
    for (const { type_url: typeUrl, value } of status.details) {
      if (!value) continue;
      if (typeUrl === FAILURE) {
        const order = status.details.find((each) => each.type_url === ORDER)?.value ?? null;
        return errorFromFailure({ ...pb.Failure.decode(value), order });
      }
      if (typeUrl === ERROR_INFO) info = rpc.ErrorInfo.decode(value);
      if (typeUrl === RETRY_INFO) retryAfterMs = milliseconds(rpc.RetryInfo.decode(value).retryDelay);
    }
    if (info?.domain !== ERROR_DOMAIN || !isReason(info.reason)) return undefined;
    return new RailkvError(info.reason, status.message, { metadata: info.metadata, retryAfterMs });
  } catch {
    return undefined; // The caller falls back to the status code and message.
  }
}

/**
 * Maps a status from a proxy or the gRPC library to the closest reason. Such a call may have run, unless the code shows that it
 * never reached railkv.
 */
function reasonFromCode(code: number): Reason {
  switch (code) {
    case 3:
      return 'INVALID_REQUEST';
    case 4:
      return 'DEADLINE_EXCEEDED';
    case 7:
      return 'PERMISSION_DENIED';
    case 8:
      return 'SERVER_BUSY';
    case 12:
      return 'NOT_IMPLEMENTED';
    case 14:
      return 'UNREACHABLE';
    case 16:
      return 'UNAUTHENTICATED';
    default:
      return 'INTERNAL';
  }
}

function encodeDetails(reason: Reason, failure: pb.Failure.$Properties): Uint8Array {
  const info = rpc.ErrorInfo.encode({
    reason,
    domain: ERROR_DOMAIN,
    metadata: failure.metadata ?? null,
  }).finish();
  const details: wellKnown.Any[] = [
    { type_url: ERROR_INFO, value: info },
    { type_url: FAILURE, value: pb.Failure.encode({ ...failure, order: null }).finish() },
  ];
  if (failure.order?.length) details.push({ type_url: ORDER, value: failure.order });
  const retryMs = failure.retryAfterMs ?? 0;
  if (retryMs > 0) {
    const retryDelay = { seconds: Math.floor(retryMs / 1_000), nanos: (retryMs % 1_000) * 1_000_000 };
    details.push({ type_url: RETRY_INFO, value: rpc.RetryInfo.encode({ retryDelay }).finish() });
  }
  return rpc.Status.encode({ code: ERRORS[reason].grpc, message: failure.message ?? '', details }).finish();
}

function shortened(failure: pb.Failure.$Properties): pb.Failure.$Properties {
  const { reason, message, retryAfterMs } = failure;
  return {
    reason: reason ?? null,
    message: truncate(message),
    retryAfterMs: retryAfterMs ?? null,
  };
}

const truncate = (message: string | null | undefined): string =>
  wellFormed((message ?? '').slice(0, MESSAGE_CHARACTERS_MAX));

/** Sanitises an error's texts, which may quote a string that was truncated in the middle of a surrogate pair. */
function wellFormedTexts(
  message: string | null | undefined,
  metadata: Readonly<Record<string, string>> | null | undefined,
): { message: string; metadata: Record<string, string> } {
  const entries = Object.entries(metadata ?? {}).map(([key, text]) => [wellFormed(key), wellFormed(text)]);
  return { message: wellFormed(message ?? ''), metadata: Object.fromEntries(entries) };
}

/** Replaces lone surrogates. They have no UTF-8 encoding, so neither protobuf nor a header could carry them. */
const wellFormed = (text: string): string => text.replace(/\p{Surrogate}/gu, '?');

function milliseconds(duration: wellKnown.Duration | null | undefined): number {
  return Math.ceil((duration?.seconds ?? 0) * 1_000 + (duration?.nanos ?? 0) / 1_000_000);
}
