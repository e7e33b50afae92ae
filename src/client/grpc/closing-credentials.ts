/**
 * Wraps a channel's credentials, so that closing the channel also closes a socket whose handshake has not completed. grpc-js leaves
 * such a socket open. A server that accepts connections but is frozen would then cost one socket for each connection attempt, and
 * these sockets would keep the process alive after the client is closed.
 */
import type { Socket } from 'node:net';
import { ChannelCredentials, type experimental } from '@grpc/grpc-js';

export class ClosingCredentials extends ChannelCredentials {
  constructor(private readonly inner: ChannelCredentials) {
    super();
  }

  _isSecure(): boolean {
    return this.inner._isSecure();
  }

  _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  /** grpc-js creates one connector for each subchannel, which has at most one connection attempt in progress. */
  _createSecureConnector(
    ...args: Parameters<ChannelCredentials['_createSecureConnector']>
  ): experimental.SecureConnector {
    const inner = this.inner._createSecureConnector(...args);
    let securing: Socket | undefined;
    let secured: Socket | undefined;
    let isDestroyed = false;
    return {
      waitForReady: () => inner.waitForReady(),
      getCallCredentials: () => inner.getCallCredentials(),
      async connect(socket: Socket): Promise<experimental.SecureConnectResult> {
        if (isDestroyed) throw new Error('the channel was closed'); // grpc-js then destroys the socket.
        securing = socket;
        const result = await inner.connect(socket);
        [securing, secured] = [undefined, result.socket];
        return result;
      },
      destroy(): void {
        isDestroyed = true;
        securing?.destroy();
        // A socket that has received the server's settings may carry calls, which must be able to finish.
        if (secured?.bytesRead === 0) secured.destroy();
        inner.destroy();
      },
    };
  }
}
