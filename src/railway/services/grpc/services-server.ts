/**
 * The gRPC server of a service process. It serves the order, payment and notification services on one address, with the same
 * certificates, tokens, limits, health checks and reflection as a node's client listener. It is an adapter without business
 * logic.
 */

import type { UntypedHandleCall } from '@grpc/grpc-js';
import { BatchStreams, type StreamLimits } from '../../../edge/grpc/batch-streams.js';
import {
  CallListener,
  type CallListenerLimits,
  type CallListenerParts,
} from '../../../edge/grpc/call-listener.js';
import { type StreamedMethod, takeCalls } from '../../../edge/grpc/call-stream.js';
import { decodeRequest, serverStreamHandler, unaryHandler } from '../../../edge/grpc/method-handlers.js';
import { actingFor } from '../../../edge/identity/acting-for.js';
import type { RailkvError } from '../../../proto/errors.js';
import type { Caller } from '../../../proto/principal.js';
import type { Work } from '../../../proto/services.js';
import {
  CALLS,
  ITINERARIES,
  type Method,
  MONITORING,
  NOTIFICATIONS,
  ORDERS,
  PAYMENTS,
  ROOMS,
  STREAMED_CALLS,
} from '../../../proto/services.js';
import type { Rooms } from '../rooms/rooms.js';
import type {
  Fault,
  ItinerariesService,
  NotificationsService,
  OrdersService,
  PaymentsService,
} from '../services.js';

/** The services that this process runs. An absent service is not served. */
export interface ServedHere {
  readonly orders?: OrdersService | undefined;
  readonly itineraries?: ItinerariesService | undefined;
  readonly payments?: PaymentsService | undefined;
  readonly notifications?: NotificationsService | undefined;
  /** The waiting rooms are served together with the orders. They also watch the payments, to adapt their admission rate. */
  readonly rooms?: Pick<Rooms, 'list' | 'join' | 'watchPayment'> | undefined;
}

export interface ServicesServerParts extends CallListenerParts {
  readonly limits: CallListenerLimits & StreamLimits;
  /** Returns the current faults of the process. */
  readonly faults: () => readonly Fault[];
  /** Returns the error for a call that needs a dependency which the process cannot reach now. */
  readonly refusal?: (needs: 'nodes' | 'provider') => RailkvError | undefined;
  /** Returns when the process's certificate expires, in milliseconds since the epoch. */
  readonly certificateUntilMs?: (() => number) | undefined;
}

/** A handler for each method of a service. */
type Handlers<Methods> = Readonly<Record<keyof Methods, UntypedHandleCall>>;

export class ServicesServer {
  readonly #listener: CallListener;
  readonly #streams: BatchStreams;
  readonly #streamed: StreamedMethod[] = [];

  constructor(
    private readonly parts: ServicesServerParts,
    { orders, payments, notifications, rooms, itineraries }: ServedHere,
  ) {
    const names = [
      ...(orders ? ['railkv.v1.Orders'] : []),
      ...(orders && rooms ? ['railkv.v1.Rooms'] : []),
      ...(itineraries ? ['railkv.v1.Itineraries'] : []),
      ...(payments ? ['railkv.v1.Payments'] : []),
      ...(notifications ? ['railkv.v1.Notifications'] : []),
      'railkv.v1.Calls',
      'railkv.v1.Monitoring',
    ];
    const listener = new CallListener(parts, names, () => this.#streams.sweep());
    this.#listener = listener;
    if (orders) listener.add(ORDERS, this.#ordersHandlers(orders, payments !== undefined));
    // `Join` has the admission class 'sale', not 'query'. A gateway sends the joins of all its buyers, and would exceed its rate
    // limit for queries.
    if (orders && rooms)
      listener.add(ROOMS, {
        list: this.#serve(ROOMS.list, 'query', (caller, request) => rooms.list(caller, request)),
        join: this.#serve(ROOMS.join, 'sale', (caller, request) => rooms.join(caller, request)),
      });
    if (itineraries)
      listener.add(ITINERARIES, {
        plan: this.#serve(ITINERARIES.plan, 'query', (...call) => itineraries.plan(...call)),
      });
    if (payments) listener.add(PAYMENTS, this.#paymentsHandlers(payments, rooms));
    if (notifications) listener.add(NOTIFICATIONS, this.#notificationsHandlers(notifications));
    const services = Object.entries({ orders, payments, notifications }).flatMap(([name, service]) =>
      service ? [name] : [],
    );
    // The admission class 'settle' is exempt from load shedding, so an overloaded process still reports its status.
    listener.add(MONITORING, {
      serviceStatus: this.#serve(MONITORING.serviceStatus, 'settle', async () => ({
        services,
        faults: [...parts.faults()],
        certificateUntilMs: parts.certificateUntilMs?.() ?? 0,
        ...orders?.tariffStatus?.(),
      })),
    });
    const { handlers } = listener;
    const { path } = CALLS.stream;
    this.#streams = new BatchStreams(path, handlers, parts.limits, takeCalls(handlers, path, this.#streamed));
    listener.add(CALLS, { stream: this.#streams.handler });
  }

  /**
   * Starts listening and returns the bound address.
   * @throws ListenError
   */
  start(address: string): Promise<string> {
    return this.#listener.start(address);
  }

  /** Sets what grpc.health.v1 reports for the process and each of its services. */
  setServing(serving: boolean): void {
    this.#listener.setServing(serving);
  }

  /** Rejects new calls, waits up to `limits.drain` for calls in progress, and then closes all connections. */
  async stop(): Promise<void> {
    this.#streams.drain();
    await this.#listener.stop();
  }

  figures(): { connections: number; turnedAway: number } {
    return this.#listener.figures();
  }

  #ordersHandlers(orders: OrdersService, servesPayments: boolean): Handlers<typeof ORDERS> {
    return {
      fares: this.#serve(ORDERS.fares, 'query', (...call) => orders.fares(...call)),
      fareTables: this.#serve(ORDERS.fareTables, 'query', (...call) => orders.fareTables(...call)),
      place: this.#serve(ORDERS.place, 'sale', (caller, request, deadlineMs) => {
        // Without a payment in the response, the caller begins it at a process that can.
        if (request.pay && (!servesPayments || this.parts.refusal?.('provider'))) request.pay = null;
        return orders.place(caller, request, deadlineMs);
      }),
      identifyPassengers: this.#serve(ORDERS.identifyPassengers, 'query', (...call) =>
        orders.identifyPassengers(...call),
      ),
      get: this.#serve(ORDERS.get, 'query', (caller, request, deadlineMs) => {
        const refusal = request.skipProvider ? undefined : this.parts.refusal?.('provider');
        if (refusal !== undefined && request.needsProvider) throw refusal;
        if (refusal !== undefined) request.skipProvider = true;
        return orders.get(caller, request, deadlineMs);
      }),
      list: this.#serve(ORDERS.list, 'query', (...call) => orders.list(...call)),
      cancel: this.#serve(ORDERS.cancel, 'settle', (...call) => orders.cancel(...call)),
      quoteRefund: this.#serve(ORDERS.quoteRefund, 'query', (...call) => orders.quoteRefund(...call)),
      quoteChange: this.#serve(ORDERS.quoteChange, 'query', (...call) => orders.quoteChange(...call)),
      refund: this.#serve(ORDERS.refund, 'settle', (...call) => orders.refund(...call)),
      refundInFull: this.#serve(ORDERS.refundInFull, 'settle', (...call) => orders.refundInFull(...call)),
      setContact: this.#serve(ORDERS.setContact, 'sale', (...call) => orders.setContact(...call)),
      getContact: this.#serve(ORDERS.getContact, 'query', (...call) => orders.getContact(...call)),
      listPassengers: this.#serve(ORDERS.listPassengers, 'query', (...call) =>
        orders.listPassengers(...call),
      ),
      updatePassengers: this.#serve(ORDERS.updatePassengers, 'sale', (...call) =>
        orders.updatePassengers(...call),
      ),
      eraseBuyer: this.#serve(ORDERS.eraseBuyer, 'settle', (...call) => orders.eraseBuyer(...call)),
    };
  }

  /**
   * `Payments.Begin` has the class 'settle', which is exempt from load shedding, because a buyer who holds seats must be able to pay
   * for them under any load.
   */
  #paymentsHandlers(payments: PaymentsService, rooms: ServedHere['rooms']): Handlers<typeof PAYMENTS> {
    return {
      begin: this.#serve(PAYMENTS.begin, 'settle', async (caller, request, deadlineMs) => {
        const begin = async () => await this.#withProvider(payments).begin(caller, request, deadlineMs);
        // The name is checked first, because a buyer could otherwise hide an overload among calls under invented names.
        return await (rooms ? rooms.watchPayment(actingFor(caller, request.buyer).caller, begin) : begin());
      }),
      look: this.#serve(PAYMENTS.look, 'query', (...call) => this.#withProvider(payments).look(...call)),
      payBackAgain: this.#serve(PAYMENTS.payBackAgain, 'settle', (...call) =>
        this.#withProvider(payments).payBackAgain(...call),
      ),
      listDifferences: this.#serve(PAYMENTS.listDifferences, 'settle', (...call) =>
        payments.listDifferences(...call),
      ),
      closeDifference: this.#serve(PAYMENTS.closeDifference, 'settle', (...call) =>
        payments.closeDifference(...call),
      ),
      closeRefunds: this.#serve(PAYMENTS.closeRefunds, 'settle', (...call) => payments.closeRefunds(...call)),
      resumeSales: this.#serve(PAYMENTS.resumeSales, 'settle', (...call) => payments.resumeSales(...call)),
      reconcile: serverStreamHandler(
        this.#listener.handlers,
        PAYMENTS.reconcile,
        'settle',
        ({ caller }, request) => this.#withProvider(payments).reconcile(caller, request),
      ),
    };
  }

  /** @throws RailkvError SERVER_BUSY if the process cannot reach the nodes or the provider. */
  #withProvider(payments: PaymentsService): PaymentsService {
    const refusal = this.parts.refusal?.('nodes') ?? this.parts.refusal?.('provider');
    if (refusal !== undefined) throw refusal;
    return payments;
  }

  #notificationsHandlers(notifications: NotificationsService): Handlers<typeof NOTIFICATIONS> {
    return {
      listMessages: this.#serve(NOTIFICATIONS.listMessages, 'query', (...call) =>
        notifications.listMessages(...call),
      ),
      resend: this.#serve(NOTIFICATIONS.resend, 'settle', (...call) => notifications.resend(...call)),
    };
  }

  /** Makes the unary handler of a method, and also serves the method on the batching stream (`Calls.Stream`) if STREAMED_CALLS lists it. */
  #serve<Request, Decoded extends Request, Response, DecodedResponse extends Response>(
    method: Method<Request, Decoded, Response, DecodedResponse>,
    work: Work,
    serve: (caller: Caller, request: Decoded, deadlineMs: number) => Promise<Response>,
  ): UntypedHandleCall {
    const { path, requestDeserialize, responseSerialize } = method;
    const needsNodes = path !== MONITORING.serviceStatus.path;
    const run: typeof serve = async (caller, request, deadlineMs) => {
      const refusal = needsNodes ? this.parts.refusal?.('nodes') : undefined;
      if (refusal !== undefined) throw refusal;
      return await serve(caller, request, deadlineMs);
    };
    if (STREAMED_CALLS.has(path))
      this.#streamed.push({
        path,
        work,
        begin: ({ caller, deadlineMs }, bytes, { done, failed }) => {
          run(caller, decodeRequest(requestDeserialize, bytes), deadlineMs)
            .then(responseSerialize)
            .then(done, failed);
        },
      });
    return unaryHandler(this.#listener.handlers, method, work, ({ caller, deadlineMs }, request) =>
      run(caller, request, deadlineMs),
    );
  }
}
