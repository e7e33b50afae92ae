/**
 * The grpc.health.v1 service of a listener. It reports the status of the process and of each service, and notifies watchers of
 * changes. It ends all watches at shutdown, because a watch never ends by itself and would delay the shutdown.
 */
import type { Server, ServerWritableStream, UntypedServiceImplementation } from '@grpc/grpc-js';
import { HealthImplementation } from 'grpc-health-check';

type Watch = ServerWritableStream<unknown, unknown>;

export class Health {
  readonly #statuses = new HealthImplementation();
  readonly #watches = new Set<Watch>();
  readonly #serving = new Map<string, boolean>();

  constructor(private readonly services: readonly string[]) {
    this.setServing(false);
  }

  addTo(server: Pick<Server, 'addService'>): void {
    this.#statuses.addToServer({
      addService: (definition, handlers) => server.addService(definition, this.#endingWatches(handlers)),
    });
  }

  /** @param except The services that do not serve although the process does. */
  setServing(serving: boolean, except: readonly string[] = []): void {
    for (const service of ['', ...this.services]) {
      const serves = serving && !except.includes(service);
      if (serves === this.#serving.get(service)) continue;
      this.#serving.set(service, serves);
      this.#statuses.setStatus(service, serves ? 'SERVING' : 'NOT_SERVING');
    }
  }

  /** Sends NOT_SERVING to all watchers and ends their streams. */
  end(): void {
    this.setServing(false);
    for (const watch of this.#watches) watch.end();
  }

  #endingWatches(handlers: UntypedServiceImplementation): UntypedServiceImplementation {
    const watch = handlers.watch as (call: Watch) => void;
    return {
      ...handlers,
      watch: (call: Watch) => {
        this.#watches.add(call);
        call.once('cancelled', () => this.#watches.delete(call));
        watch(call);
      },
    };
  }
}
