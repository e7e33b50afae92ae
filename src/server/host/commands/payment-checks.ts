/** Decides who may get a ticket from a node without paying for it, in a cluster whose sales mode is `paid`. */
import { authoriseNoPrice } from '../../../edge/identity/permissions.js';
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import { PLACEMENT_GROUP } from '../../../proto/keys.js';
import type { CallerRole } from '../../../proto/principal.js';
import { agencyOf, isConfined, sellerOf } from '../../../rules/orders/sellers.js';
import type { Sender } from '../../../store/tickets/commands/command-entry.js';
import type { NodeView } from '../node-view.js';

const UNPAID_AGENCIES_MAX = 16;

type Asker = Sender & { readonly role: CallerRole };

/** The agency that sends a command, or for which a service sends it. An older service or gateway names it only in the buyer id. */
const agencyBehind = ({ role, caller, soldBy }: Asker): string | undefined =>
  role === 'agency' || role === 'service' ? agencyOf(sellerOf(caller, soldBy)) : undefined;

export class PaymentChecks {
  /** The agencies whose purchases without a payment this node has accepted. `railkv status` names them if the cluster has no list. */
  readonly unpaidAgencies = new Set<string>();

  constructor(
    private readonly node: Pick<NodeView, 'view' | 'host'>,
    /** The services that subscribe to the outbox. Errors use their addresses to redirect buyers. */
    private readonly outbox: { readonly consumers: { readonly addresses: readonly string[] } },
    private readonly placementUnknown: (action: string) => RailkvError,
  ) {}

  /** Whether the commands come from an agency that has only a buyer's rights, directly or through a service. */
  confines(asker: Asker): boolean {
    const { view } = this.node;
    const agency = view.trustedAgencies && agencyBehind(asker);
    return agency !== undefined && isConfined(view, agency);
  }

  /**
   * Rejects the direct purchase or confirmation of a buyer or a confined agency, because they must use the order service.
   *
   * Without TLS every caller has the role `operator`. A caller with that role therefore also counts as a buyer if it gives no fares and
   * acts for no other user. It can avoid this by setting `noPrice`, which declares that the sale deliberately has no price.
   * @param notes whether the group's orders record their changes for notifications, as they do in every sales mode except `open`.
   *   After a restart, this is the only hint of the sales mode until the node has received the state of group 0.
   * @throws RailkvError PAYMENT_REQUIRED, PERMISSION_DENIED, or NO_LEADER if the node cannot decide yet
   */
  check(notes: boolean, asker: Asker, noPrice: boolean, command: pb.Command.$Properties): void {
    const { role, seller } = asker;
    const { purchase, confirm, refund } = command;
    if (noPrice) authoriseNoPrice(role);
    const { revision, sales } = this.node.view;
    if (revision > 0 ? sales !== 'paid' : !notes) return;
    const isSale = Boolean(purchase ?? confirm);
    const dependsOnList = isSale ? role === 'agency' : Boolean(refund) && agencyBehind(asker) !== undefined;
    const isBuyer =
      role === 'buyer' ||
      (role === 'operator' && seller === '' && !noPrice && (purchase?.fares ?? []).length === 0);
    if (dependsOnList ? revision === 0 || this.#awaitsReplay() : revision === 0 && isSale && isBuyer)
      throw this.placementUnknown('determine whether tickets require payment');
    if (!isSale) return;
    if (isBuyer) throw this.#paymentRequired('');
    if (role !== 'agency') return;
    if (this.confines(asker))
      throw this.#paymentRequired(
        `the railway has not allowed agency ${seller} to sell without a payment, so `,
      );
    if (this.unpaidAgencies.size < UNPAID_AGENCIES_MAX) this.unpaidAgencies.add(seller);
  }

  /**
   * Whether the local replica of group 0 has yet to replay its log after a start. The view then comes from its last checkpoint, and
   * may trust an agency that the operator has confined since.
   */
  #awaitsReplay(): boolean {
    const replica = this.node.host.get(PLACEMENT_GROUP);
    return (
      replica !== undefined &&
      !Number.isFinite(replica.freshMs) &&
      replica.applied.index < replica.raft.lastIndex
    );
  }

  #paymentRequired(why: string): RailkvError {
    const { addresses } = this.outbox.consumers;
    const where =
      addresses.length === 0
        ? "no order service is connected: try again later, or contact the cluster's operator"
        : `it is at ${addresses.join(', ')}`;
    return new RailkvError(
      'PAYMENT_REQUIRED',
      `${why}tickets of this cluster are sold by its order service, which sets their price; ${where}`,
      { metadata: { services: addresses.join(',') } },
    );
  }
}
