/**
 * Lets a server accept many connections in one turn of the event loop. Node.js accepts only one for each listening descriptor, which is
 * 20 a second when a turn takes 50 ms. A crowd then waits in the kernel's backlog, where nothing is refused and a payment cannot overtake.
 *
 * The server therefore also listens on duplicates of its descriptor. Node.js has no `dup`, but passing a descriptor between processes
 * duplicates it, so a short-lived child process sends it back several times.
 */
import { spawn } from 'node:child_process';
import { createServer, type Server } from 'node:net';
import { Server as TlsServer } from 'node:tls';

/**
 * Each acceptor adds CPU to a lone connection, which a proxy avoids with keepalive. With 128, 32 and 10 of them, such a connection took
 * 1.1, 0.5 and 0.4 ms, but a server with turns of 50 ms needed 0.8, 1.7 and 4.4 s to serve a crowd of 900.
 */
export const ACCEPTORS = 128;
const TIMEOUT_MS = 10_000;
const ECHO = `process.on('message', (count, handle) => { while (count-- > 0) process.send(0, handle); })`;

/**
 * Returns the further listeners, which must be closed with the server. There are fewer than ACCEPTORS if the child process fails, or if
 * this version of Node.js does not pass the server's private handle. The server itself works in either case.
 */
export function addAcceptors(server: Server, backlog: number): Promise<Server[]> {
  const acceptors: Server[] = [];
  const child = spawn(process.execPath, ['-e', ECHO], {
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    env: {},
    timeout: TIMEOUT_MS,
  });
  /** Ends the child unless `step` returns true. */
  const continueIf = (step: () => boolean): void => {
    try {
      if (step()) return;
    } catch {
      // Node.js has rejected the handle.
    }
    child.kill();
  };
  // The bare handle is sent, because a child that receives a `Server` would accept connections itself.
  child.on('spawn', () =>
    continueIf(() => {
      child.send(ACCEPTORS, Reflect.get(server, '_handle') as Server);
      return true;
    }),
  );
  child.on('message', (_, handle) =>
    continueIf(() => {
      if (handle === undefined) return false; // `listen` would open a new port on all interfaces.
      const acceptor = createServer({ allowHalfOpen: !(server instanceof TlsServer), noDelay: true })
        .on('connection', (socket) => server.emit('connection', socket))
        .on('error', (error) => server.emit('error', error));
      return acceptors.push(acceptor.listen(handle, backlog)) < ACCEPTORS;
    }),
  );
  return new Promise((resolve) => {
    for (const event of ['exit', 'error']) child.on(event, () => resolve(acceptors));
  });
}
