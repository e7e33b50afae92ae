/** A NATS server as a process beside the nodes, which loses all its data when it is killed. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../node-processes.js';
import { Beside } from './beside.js';

export class QueueServer extends Beside {
  private constructor(
    readonly address: string,
    private readonly store: string,
    ...beside: ConstructorParameters<typeof Beside>
  ) {
    super(...beside);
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
      'setpriv',
    );
  }

  override async end(signal?: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    await super.end(signal);
    rmSync(this.store, { recursive: true, force: true });
  }
}
