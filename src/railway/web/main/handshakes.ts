/**
 * Gives TLS handshakes only a slice of each turn of the event loop. A handshake costs as much as ten searches, and clients open more
 * connections when responses are slow, so unlimited handshakes would keep a gateway overloaded after a flood has ended.
 */
import type { Socket } from 'node:net';
import type { Server } from 'node:tls';
import type { SliceQueue } from '../../../edge/admission/slice-queue.js';

/**
 * Call it before adding another listener for `connection`.
 * @param silentMsMax How long a new connection may send nothing.
 */
export function queueHandshakes(
  server: Server,
  queue: SliceQueue,
  silentMsMax: number,
  onRefused: () => void,
): void {
  const handshakes = server.listeners('connection');
  server.removeAllListeners('connection').on('connection', (socket: Socket) => {
    const close = (): void => void socket.destroy();
    const decide = (isAdmitted: boolean): void => {
      if (!isAdmitted) onRefused();
      if (!isAdmitted || socket.destroyed || socket.readableLength === 0) close();
      else for (const begin of handshakes) begin.call(server, socket.setTimeout(0));
    };
    // The handshake waits for the client's first message, because its cost would otherwise arise outside the slice.
    socket
      .on('error', close)
      .setTimeout(silentMsMax, close)
      .once('readable', () => queue.add(decide));
  });
}
