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
import { type CredentialReport, statusFields } from '../../../env/credential-report.js';
import type { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import {
  CALLS,
  ITINERARIES,
  MONITORING,
  NOTIFICATIONS,
  ORDERS,
  PAYMENTS,
  ROOMS,
  type Rpc,
  type Served,
  type ServedAll,
  STREAMED_CALLS,
} from '../../../proto/services.js';
import type { WithdrawalSummary } from '../../../proto/withdrawal-summary.js';
import { checkPassengerSelection } from '../../../rules/orders/passenger-selection.js';
import type { SalesPolicy } from '../../../rules/orders/sellers.js';
import type { Rooms } from '../rooms/rooms.js';
import type {
  Fault,
  ItinerariesService,
  NotificationsService,
  OrdersService,
  PaymentsService,
} from '../services.js';
import { SettlementLimit } from './settlement-limit.js';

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
  readonly version?: string;
  /** Returns the current faults of the process. */
  readonly faults: () => readonly Fault[];
  /** Returns the error for a call that needs a dependency which the process cannot reach now. */
  readonly refusal?: (needs: 'nodes' | 'provider') => RailkvError | undefined;
  /** Returns the credential report of the process. */
  readonly credentials?: (() => CredentialReport) | undefined;
  /** Reads the sales mode and the trusted agencies. */
  readonly salesPolicy?: () => Promise<SalesPolicy>;
  readonly withdrawn?: (() => WithdrawalSummary) | undefined;
}

/** @throws RailkvError INVALID_REQUEST if a refund, a change or a quote of one selects no passenger. */
function checkSelection(path: string, request: unknown): void {
  if (path === ORDERS.refund.path || path === ORDERS.quoteRefund.path)
    checkPassengerSelection(request as pb.RefundPlacedRequest);
  const { change } = request as { readonly change?: pb.ChangePurchase | null };
  if (change && (path === ORDERS.place.path || path === ORDERS.quoteChange.path))
    checkPassengerSelection(change);
}

export class ServicesServer {
  readonly #listener: CallListener;
  readonly #streams: BatchStreams;
  readonly #streamed: StreamedMethod[] = [];
  readonly #settlements: SettlementLimit;

  constructor(
    private readonly parts: ServicesServerParts,
    { orders, payments, notifications, rooms, itineraries }: ServedHere,
  ) {
    this.#settlements = new SettlementLimit(parts.env.clock, parts.salesPolicy);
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
    if (orders) this.#add(ORDERS, orders, this.#orderHandlers(orders, payments !== undefined));
    if (orders && rooms) this.#add(ROOMS, rooms);
    if (itineraries) this.#add(ITINERARIES, itineraries);
    if (payments) this.#addPayments(payments, rooms);
    if (notifications) this.#add(NOTIFICATIONS, notifications);
    const services = Object.entries({ orders, payments, notifications }).flatMap(([name, service]) =>
      service ? [name] : [],
    );
    this.#add(MONITORING, {
      serviceStatus: async () => ({
        services,
        version: parts.version ?? '',
        faults: [...parts.faults()],
        ...statusFields(parts.credentials?.()),
        withdrawn: parts.withdrawn?.() ?? null,
        ...orders?.tariffStatus?.(),
      }),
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

  stats(): { connections: number; rejectedConnections: number } {
    return this.#listener.stats();
  }

  #orderHandlers(orders: OrdersService, servesPayments: boolean): Partial<ServedAll<typeof ORDERS>> {
    return {
      place: (caller, request, deadlineMs) => {
        // Without a payment in the response, the caller begins it at a process that can.
        if (request.pay && (!servesPayments || this.parts.refusal?.('provider'))) request.pay = null;
        return orders.place(caller, request, deadlineMs);
      },
      get: (caller, request, deadlineMs) => {
        const refusal = request.skipProvider ? undefined : this.parts.refusal?.('provider');
        if (refusal !== undefined && request.needsProvider) throw refusal;
        if (refusal !== undefined) request.skipProvider = true;
        return orders.get(caller, request, deadlineMs);
      },
    };
  }

  #addPayments(payments: PaymentsService, rooms: ServedHere['rooms']): void {
    const { reconcile, ...unary } = PAYMENTS;
    this.#add(unary, payments, {
      begin: async (caller, request, deadlineMs) => {
        const begin = async () => await this.#withProvider(payments).begin(caller, request, deadlineMs);
        // The name is checked first, because a buyer could otherwise hide an overload among calls under invented names.
        return await (rooms ? rooms.watchPayment(actingFor(caller, request.buyer).caller, begin) : begin());
      },
      look: (...call) => this.#withProvider(payments).look(...call),
      payBackAgain: (...call) => this.#withProvider(payments).payBackAgain(...call),
    });
    const handler = serverStreamHandler(this.#listener.handlers, reconcile, ({ caller }, request) =>
      this.#withProvider(payments).reconcile(caller, request),
    );
    this.#listener.add({ reconcile }, { reconcile: handler });
  }

  /** @throws RailkvError SERVER_BUSY if the process cannot reach the nodes or the provider. */
  #withProvider(payments: PaymentsService): PaymentsService {
    const refusal = this.parts.refusal?.('nodes') ?? this.parts.refusal?.('provider');
    if (refusal !== undefined) throw refusal;
    return payments;
  }

  /** Serves each row of a table with the service's method of the same name, unless `overrides` has one. */
  #add<Table extends Readonly<Record<string, Rpc>>>(
    table: Table,
    service: NoInfer<ServedAll<Table>>,
    overrides: NoInfer<Partial<ServedAll<Table>>> = {},
  ): void {
    const handlers = Object.entries(table).map(([name, method]) => {
      const owner = (name in overrides ? overrides : service) as Record<string, Served<Rpc>>;
      return [name, this.#serve(method, (...call) => owner[name]!(...call))];
    });
    this.#listener.add(table, Object.fromEntries(handlers));
  }

  /** Makes the unary handler of a method, and also serves the method on the batching stream (`Calls.Stream`) if STREAMED_CALLS lists it. */
  #serve(method: Rpc, serve: Served<Rpc>): UntypedHandleCall {
    const { path, requestDeserialize, responseSerialize } = method;
    const needsNodes = path !== MONITORING.serviceStatus.path;
    const run: typeof serve = async (caller, request, deadlineMs) => {
      checkSelection(path, request);
      const refusal = needsNodes ? this.parts.refusal?.('nodes') : undefined;
      if (refusal !== undefined) throw refusal;
      this.#settlements.admit(method, caller);
      return await serve(caller, request, deadlineMs);
    };
    if (STREAMED_CALLS.has(path))
      this.#streamed.push({
        ...method,
        begin: ({ caller, deadlineMs }, bytes, { done, failed }) => {
          run(caller, decodeRequest(requestDeserialize, bytes), deadlineMs)
            .then(responseSerialize)
            .then(done, failed);
        },
      });
    return unaryHandler(this.#listener.handlers, method, ({ caller, deadlineMs }, request) =>
      run(caller, request, deadlineMs),
    );
  }
}
