/**
 * Refuses a request that cannot be parsed, with a lingering close. Node.js would reset the connection while a proxy is still sending the
 * request, and the proxy would then mark the gateway as down.
 */
import { type ServerResponse, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Clock } from '../../../env/env.js';

/** How long the rest of the request is read and discarded. */
const LINGER_MS = 2_000;
const STATUSES: Readonly<Record<string, number>> = {
  ERR_HTTP_REQUEST_TIMEOUT: 408,
  HPE_CHUNK_EXTENSIONS_OVERFLOW: 413,
  HPE_HEADER_OVERFLOW: 431,
};

/** Handles a server's `clientError`, which is emitted again for each further part of the request. */
export function refuseUnparsed(clock: Clock, { code = '' }: NodeJS.ErrnoException, socket: Duplex): void {
  const isMalformed = code.startsWith('HPE_');
  if (isMalformed && socket.writableEnded) return;
  const status = STATUSES[code] ?? (isMalformed ? 400 : undefined);
  const response = Reflect.get(socket, '_httpMessage') as ServerResponse | null | undefined;
  if (status !== undefined && socket.writable && !response?.headersSent)
    socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n`);
  // A request that has timed out must not be read further, because it could still be executed.
  if (!isMalformed || !socket.writable) return void socket.destroy();
  const timer = clock.after(LINGER_MS, () => socket.destroy());
  socket.end().once('close', () => timer.cancel());
}
