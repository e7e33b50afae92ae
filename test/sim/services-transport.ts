/**
 * Adds one service process to a simulated cluster, and the server streams that the CLI uses. These calls are encoded and decoded,
 * but do not cross the simulated network.
 */
import type { Attempt } from '../../src/client/client-transport.js';
import type { Clock } from '../../src/env/env.js';
import { RailkvError } from '../../src/proto/errors.js';
import type { Caller } from '../../src/proto/principal.js';
import {
  ADMIN,
  ITINERARIES,
  type Method,
  ORDERS,
  PAYMENTS,
  PLACEMENT,
  ROOMS,
} from '../../src/proto/services.js';
import type { Rooms } from '../../src/railway/services/rooms/rooms.js';
import type {
  ItinerariesService,
  OrdersService,
  PaymentsService,
} from '../../src/railway/services/services.js';
import { SimClientTransport } from './client-transport.js';
import type { Cluster } from './cluster.js';

const SERVICES_ADDRESS = 'services.sim:7400';

export interface SimServices {
  readonly orders: OrdersService;
  readonly payments: PaymentsService;
  readonly rooms: Rooms;
  readonly itineraries?: ItinerariesService;
  readonly clock: Clock;
}

export class ServicesTransport extends SimClientTransport {
  /** Makes the SDK send unary calls instead of opening a stream. */
  readonly callersVary = true;

  /** @param services returns the services that run at the moment */
  constructor(
    cluster: Cluster,
    private readonly caller: Caller,
    private readonly services: (path: string) => SimServices,
  ) {
    super(cluster);
  }

  override async unary<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): Promise<DR> {
    if (address === SERVICES_ADDRESS)
      return method.responseDeserialize(
        method.responseSerialize((await this.#call(method, request, attempt)) as R),
      );
    const response = await super.unary(address, method, request, attempt);
    if (method.path !== PLACEMENT.getCluster.path) return response;
    return Object.assign(response as DR & object, { services: [SERVICES_ADDRESS] });
  }

  override async *serverStream<Q, DQ extends Q, R, DR extends R>(
    address: string,
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): AsyncIterable<DR> {
    if (method.path === ADMIN.scanReplica.path)
      return yield* super.serverStream(address, method, request, attempt);
    for await (const response of this.#call(method, request, attempt) as AsyncIterable<R>)
      yield method.responseDeserialize(method.responseSerialize(response));
  }

  #call<Q, DQ extends Q, R, DR extends R>(
    method: Method<Q, DQ, R, DR>,
    request: Q,
    attempt: Attempt,
  ): unknown {
    const { orders, payments, rooms, itineraries, clock } = this.services(method.path);
    for (const [methods, service] of [
      [ORDERS, orders],
      [PAYMENTS, payments],
      [ROOMS, rooms],
      [ITINERARIES, itineraries],
    ] as const) {
      const name = Object.entries(methods).find(([, { path }]) => path === method.path)?.[0];
      if (name === undefined || service === undefined) continue;
      const decoded = method.requestDeserialize(method.requestSerialize(request));
      const deadlineMs = clock.wallMs() + attempt.timeoutMs;
      return Reflect.apply(Reflect.get(service, name), service, [this.caller, decoded, deadlineMs]);
    }
    throw new RailkvError('NOT_IMPLEMENTED', `${method.path} is not simulated`);
  }
}
