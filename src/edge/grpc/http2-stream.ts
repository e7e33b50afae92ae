/** What a server of grpc-js does not offer, done on the HTTP/2 stream beneath a call (1.14: call.call.stream). Should that move, calls
 *  go on in the ordinary way, and tests notice. */
import { constants, type Http2Stream } from 'node:http2';

/** What a streaming handler is given. */
interface Call {
  emit(event: string, error: unknown): boolean;
}

function streamOf(call: Call): Http2Stream | undefined {
  const stream = (call as { call?: { stream?: Http2Stream } }).call?.stream;
  return typeof stream?.close === 'function' ? stream : undefined;
}

/** Ends a stream whose client takes nothing: a status would wait behind the messages that are not taken, for ever. */
export function cutStream(call: Call, status: unknown): void {
  const stream = streamOf(call);
  if (stream === undefined) call.emit('error', status);
  else stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
}

/** Node's table of a connection's streams keeps closed ones until the next full collection, and through their listeners all that grpc-js
 *  made for the call, which young collections would copy meanwhile. */
export function letGoWhenClosed(call: Call): void {
  streamOf(call)?.on('close', letGo);
}

function letGo(this: Http2Stream): void {
  this.removeAllListeners('removeListener'); // or it is told of each of the others
  this.removeAllListeners();
}

/** Lets the other side have so many bytes under way on the call's connection. HTTP/2 begins with 64 KiB for each round trip: 2 MB a
 *  second over a link of 30 ms, and a tenth of that between processes that are short of processor time. */
export function widenWindow(call: Call, bytes: number): void {
  const session = streamOf(call)?.session;
  if (session === undefined || session.destroyed) return;
  if ((session.state.effectiveLocalWindowSize ?? 0) >= bytes) return;
  session.settings({ initialWindowSize: bytes });
  session.setLocalWindowSize(bytes);
}
