/**
 * TCP proxies between nodes, which cut links without root. A cut link holds its bytes and reports no error, like a network that drops
 * packets. Connections that outlast the cut deliver those bytes late.
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import type { NodeAddresses } from '../cluster/node-processes.js';

export const PROXIES_FILE = 'proxies.json';
/** The port of each proxy, by the node that dials and the peer port that it wants. */
export type Proxies = Record<string, Record<string, number>>;

export class PeerLinks {
  /** Each open socket, with the two nodes of its link. */
  readonly #sockets = new Map<Socket, readonly string[]>();
  #isolated = '';

  /** Starts proxies that last as long as this process, and lists them in the nodes' working directory. */
  async listen(nodes: readonly NodeAddresses[], directory: string): Promise<void> {
    const proxies: Proxies = {};
    for (const from of nodes)
      for (const to of nodes.filter((node) => node !== from)) {
        const port = Number(to.peer.split(':')[1]);
        const server = createServer((dialled) => {
          const onward = connect(port, '127.0.0.1');
          this.#forward(dialled, onward, [from.id, to.id]);
          this.#forward(onward, dialled, [from.id, to.id]);
        });
        await once(server.listen(0, '127.0.0.1').unref(), 'listening');
        proxies[from.id] = { ...proxies[from.id], [port]: (server.address() as AddressInfo).port };
      }
    writeFileSync(join(directory, PROXIES_FILE), JSON.stringify(proxies));
  }

  isolate(node: string): void {
    const cut = [...this.#sockets].filter(([, ends]) => ends.includes(node));
    if (cut.length === 0) throw new Error(`${node} cannot be cut off, because it uses no proxy`);
    this.#isolated = node;
    for (const [socket] of cut) socket.pause();
  }

  heal(): void {
    this.#isolated = '';
    for (const socket of this.#sockets.keys()) socket.resume();
  }

  #forward(from: Socket, to: Socket, ends: readonly string[]): void {
    this.#sockets.set(from, ends);
    // A pipe would resume a paused socket. HTTP/2 flow control bounds the buffered bytes.
    from.setNoDelay().on('data', (bytes) => to.write(bytes));
    from.on('error', () => {}); // 'close' follows
    from.on('close', () => {
      this.#sockets.delete(from);
      to.destroy();
    });
    if (ends.includes(this.#isolated)) from.pause();
  }
}
