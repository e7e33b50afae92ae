/**
 * Pulls snapshots and placement data from a peer. The receiver sets the pace, uses a separate connection, and gives up on a
 * stall.
 */
import type { CallOptions, Client, ClientReadableStream, ServiceError } from '@grpc/grpc-js';
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { type Method, PEER } from '../../proto/services.js';
import { joinDelta } from '../../shard/placement-parts.js';
import { helloMetadata } from './handshake.js';
import { peerError } from './peer-channel.js';

/** A snapshot pull fails if no chunk arrives for this long. */
const SILENCE_MS = 20_000;
const PLACEMENT_DEADLINE_MS = 5_000;

function open<Request, Answer extends object>(
  client: Client,
  method: Method<Request, Request, Answer, Answer>,
  hello: pb.Hello.$Properties,
  request: Request,
  options: CallOptions = {},
): ClientReadableStream<Answer> {
  const { path, requestSerialize, responseDeserialize } = method;
  const metadata = helloMetadata(hello);
  return client.makeServerStreamRequest(
    path,
    requestSerialize,
    responseDeserialize,
    request,
    metadata,
    options,
  );
}

/** @param distrusted Aborts the pull when a CA is removed, because the peer's certificate may come from it. The caller may retry. */
export async function* pullSnapshot(
  client: Client,
  hello: pb.Hello.$Properties,
  request: pb.PullSnapshotRequest,
  clock: Clock,
  distrusted: AbortSignal,
): AsyncIterable<pb.SnapshotChunk> {
  const stream = open(client, PEER.pullSnapshot, hello, request);
  let silent = false;
  const watch = () =>
    clock.after(SILENCE_MS, () => {
      silent = true;
      stream.cancel();
    });
  let timer = watch();
  const leave = (): void => stream.cancel();
  distrusted.addEventListener('abort', leave);
  try {
    for await (const chunk of stream) {
      timer.cancel(); // the time that the receiver spends on a chunk does not count
      yield chunk as pb.SnapshotChunk;
      timer = watch();
    }
  } catch (error) {
    if (silent) throw new RailkvError('UNREACHABLE', `a snapshot transfer stalled for ${SILENCE_MS} ms`);
    if (distrusted.aborted)
      throw new RailkvError(
        'UNREACHABLE',
        'a snapshot transfer was aborted because a CA is no longer trusted: the snapshot will be fetched again',
      );
    throw isServiceError(error) ? peerError(error) : error;
  } finally {
    timer.cancel();
    distrusted.removeEventListener('abort', leave);
    stream.cancel();
  }
}

/** Pulls placement data in parts, so that any number of groups fits. */
export async function pullPlacement(
  client: Client,
  hello: pb.Hello.$Properties,
  request: pb.PullPlacementRequest,
  clock: Clock,
): Promise<pb.PlacementDelta> {
  const deadline = clock.wallMs() + PLACEMENT_DEADLINE_MS;
  const stream = open(client, PEER.pullPlacementParts, hello, request, { deadline });
  const parts: pb.PlacementDelta[] = [];
  try {
    for await (const part of stream) parts.push(part as pb.PlacementDelta);
  } catch (error) {
    if (!isServiceError(error)) throw error;
    throw peerError(error);
  }
  const whole = joinDelta(parts);
  if (whole === undefined)
    throw new RailkvError(
      'UNREACHABLE',
      'a peer returned an empty response to a request for the state of the placement driver',
    );
  return whole;
}

function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && 'code' in error && typeof error.code === 'number' && 'details' in error;
}
