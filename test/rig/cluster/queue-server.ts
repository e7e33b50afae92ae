/** A NATS server as a process beside the nodes, which loses all its data when it is killed. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../cluster/node-processes.js';
import { ServerProcess } from '../../cluster/server-process.js';

export class QueueServer extends ServerProcess {
  private constructor(
    readonly address: string,
    private readonly store: string,
    ...server: ConstructorParameters<typeof ServerProcess>
  ) {
    super(...server);
  }

  static async make(directory: string, log: string): Promise<QueueServer> {
    const [port, monitor] = await freePorts(2);
    const store = join(directory, 'queue');
    return new QueueServer(
      `nats://127.0.0.1:${port}`,
      store,
      'the queue and its data',
      [
        ...['--pdeathsig', 'KILL', 'nats-server'], // the server is killed when its parent exits
        ...['--addr', '127.0.0.1', '--port', String(port), '--http_port', String(monitor)],
        ...['--jetstream', '--store_dir', store],
      ],
      log,
      async () => (await fetch(`http://127.0.0.1:${monitor}/healthz`)).ok,
      { command: 'setpriv' },
    );
  }

  override async end(signal?: NodeJS.Signals): Promise<void> {
    await super.end(signal);
    rmSync(this.store, { recursive: true, force: true });
  }
}
