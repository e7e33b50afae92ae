/** The ledger API over commands: each says what became of an order's money or of what its buyer is told. */
import { RailkvError } from '../proto/errors.js';
import { OWED } from '../proto/services.js';
import { LEVEL_OF } from '../proto/versions.js';
import type { ClientContext } from './context.js';
import { OwedFollower } from './following.js';
import type {
  Following,
  FollowOptions,
  HoldOptions,
  LedgerApi,
  MoneyBack,
  MoneyRefund,
  OwedList,
  OwedOptions,
  OwedOrder,
  PaidMoney,
  Price,
  ToldResult,
} from './ledger-api.js';
import { amountOf, numberOf } from './money-results.js';
import type { OrderCommands, OrderOptions } from './order-commands.js';
import { KINDS, listFrom } from './owed-results.js';
import type { Placement } from './placement.js';
import type { HoldRequest, Order } from './ticket-types.js';

const LISTED = 100;

export class Ledger implements LedgerApi {
  constructor(
    private readonly context: ClientContext,
    private readonly placement: Placement,
    private readonly orders: OrderCommands,
  ) {}

  async hold(request: HoldRequest & Price & OrderOptions & HoldOptions): Promise<Order> {
    const { holdMs, fares, currency } = request;
    if (!(holdMs >= 1)) throw new RailkvError('INVALID_REQUEST', 'holdMs must be at least 1');
    if (fares.length !== request.passengers.length)
      throw new RailkvError(
        'INVALID_REQUEST',
        `${fares.length} fares for ${request.passengers.length} passengers: give one for each`,
        { metadata: { field: 'fares' } },
      );
    const price = { fares: fares.map((fare) => amountOf(fare, 'fares')), currency };
    await this.placement.needLevel(
      LEVEL_OF.ledger,
      'the order has a price',
      this.context.readDeadline(request),
    );
    return this.orders.purchase(request, holdMs, price);
  }

  openPayment(reference: string, payment: string, options: OrderOptions = {}): Promise<Order> {
    return this.orders.change(reference, (order) => ({ openPayment: { order, payment } }), options);
  }

  paid(
    reference: string,
    { payment, amount, currency }: PaidMoney,
    options: OrderOptions = {},
  ): Promise<Order> {
    return this.orders.change(
      reference,
      (order) => ({ paid: { order, payment, amount: amountOf(amount, 'amount'), currency } }),
      options,
    );
  }

  unpaid(reference: string, payment: string, options: OrderOptions = {}): Promise<Order> {
    return this.orders.change(reference, (order) => ({ unpaid: { order, payment } }), options);
  }

  refund(
    reference: string,
    { owed, passengers = [] }: MoneyRefund,
    options: OrderOptions = {},
  ): Promise<Order> {
    return this.orders.change(
      reference,
      (order) => ({ refund: { order, passengerIds: [...passengers], owed: amountOf(owed, 'owed') } }),
      options,
    );
  }

  moneyBack(
    reference: string,
    { debt, refund = '', failure = '' }: MoneyBack,
    options: OrderOptions = {},
  ): Promise<Order> {
    return this.orders.change(
      reference,
      (order) => ({ moneyBack: { order, debt: numberOf(debt, 'debt'), refund, failure } }),
      options,
    );
  }

  told(
    reference: string,
    { revision, failure = '' }: ToldResult,
    options: OrderOptions = {},
  ): Promise<Order> {
    return this.orders.change(
      reference,
      (order) => ({ told: { order, revision: numberOf(revision, 'revision'), failure } }),
      options,
    );
  }

  follow(options: FollowOptions, take: (owed: OwedOrder) => Promise<void>): Following {
    return new OwedFollower(this.context, options, take);
  }

  /** Asks every node: each knows of the groups that it leads. */
  async owed({ kinds = [], givenUp = false, limit = LISTED, ...call }: OwedOptions = {}): Promise<OwedList> {
    const { directory, transport } = this.context;
    const deadline = this.context.readDeadline(call);
    const [only, other] = kinds;
    const kind = only !== undefined && other === undefined ? KINDS[only] : 0;
    const nodes = [...directory.nodes];
    const answers = await Promise.allSettled(
      nodes.map(([, address]) =>
        transport.unary(
          address,
          OWED.listOwed,
          { kind, givenUp, limit },
          deadline.attempt(this.context.metadata),
        ),
      ),
    );
    deadline.throwIfEnded();
    return listFrom(
      nodes.map(([node]) => node),
      answers,
      limit,
    );
  }
}
