/**
 * Operations that the grpc-js server does not expose, performed on the HTTP/2 stream underneath a call. In grpc-js 1.14 that
 * stream is the private field `call.call.stream`. If a later version moves the field, calls keep the default behaviour of
 * grpc-js, and railkv's tests detect this.
 */
import { constants, type Http2Stream } from 'node:http2';

/** The call object that grpc-js passes to a handler. */
interface Call {
  emit(event: string, error: unknown): boolean;
}

function streamOf(call: Call): Http2Stream | undefined {
  const stream = (call as { call?: { stream?: Http2Stream } }).call?.stream;
  return typeof stream?.close === 'function' ? stream : undefined;
}

/** Resets a stream whose client has stopped reading. A normal gRPC status would wait forever behind the unread messages. */
export function resetStream(call: Call, status: unknown): void {
  const stream = streamOf(call);
  if (stream === undefined) call.emit('error', status);
  else stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
}

/**
 * Removes a stream's listeners when it closes, to reduce garbage collection work. Node keeps closed streams reachable until the
 * next full collection. Their listeners would keep all grpc-js objects of the call alive, and each young-generation collection
 * would copy them.
 */
export function releaseWhenClosed(call: Call): void {
  streamOf(call)?.on('close', letGo);
}

function letGo(this: Http2Stream): void {
  this.removeAllListeners('removeListener'); // Remove these listeners first, or each removal below would call them.
  this.removeAllListeners();
}

/**
 * Raises the HTTP/2 receive window of the call's connection to `bytes`. The default of 64 KiB per round trip allows only 2 MB/s
 * over a 30 ms link, and a tenth of that between processes that are short of CPU time.
 */
export function widenWindow(call: Call, bytes: number): void {
  const session = streamOf(call)?.session;
  if (session === undefined || session.destroyed) return;
  if ((session.state.effectiveLocalWindowSize ?? 0) >= bytes) return;
  session.settings({ initialWindowSize: bytes });
  session.setLocalWindowSize(bytes);
}
