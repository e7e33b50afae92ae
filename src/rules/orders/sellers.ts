/** Who sold an order, which is its field `soldBy`, and which agencies may sell without a payment. */
import { CALLER_SHAPE, type CallerRole } from '../../proto/principal.js';
import { agencyOfBuyer } from './agency-buyers.js';

/** The seller of an order that a caller has placed for itself. */
export const DIRECT = 'direct';
/** The seller of an order that a visitor of the shop has placed. */
export const SHOP = 'shop';
export const SOLD_BY_SHAPE = /^(direct|shop|[a-z]{1,16}:[\x21-\x7e]{1,64})$/;
export const TRUSTED_AGENCIES_MAX = 256;

const AGENCY = 'agency:';

/** The name includes the role, because an agency and a counter may have the same id. */
export const sellerName = (role: CallerRole, id: string): string => `${role}:${id}`;

/** Returns the stored seller of an order, or else the agency in its buyer id. Returns undefined if the seller is unknown. */
export function sellerOf(buyer: string, stored: string | null | undefined): string | undefined {
  if (stored) return stored;
  const agency = agencyOfBuyer(buyer);
  return agency && sellerName('agency', agency);
}

/** Returns the id of a seller that is an agency, and otherwise undefined. */
export const agencyOf = (seller: string | undefined): string | undefined =>
  seller?.startsWith(AGENCY) ? seller.slice(AGENCY.length) : undefined;

export interface SalesPolicy {
  readonly sales: string;
  /** Undefined if the cluster has no list, and therefore trusts no agency. */
  readonly trustedAgencies?: readonly string[] | undefined;
}

/** Whether the agency may sell without a payment where tickets have a price. */
export const isTrusted = ({ trustedAgencies = [] }: SalesPolicy, agency: string): boolean =>
  trustedAgencies.includes(agency);

/** Whether the agency has only a buyer's rights for each of its customers. */
export const isConfined = (policy: SalesPolicy, agency: string): boolean =>
  policy.sales === 'paid' && !isTrusted(policy, agency);

export function trustedAgenciesProblem(names: readonly string[]): string | undefined {
  if (names.length > TRUSTED_AGENCIES_MAX) return `at most ${TRUSTED_AGENCIES_MAX} agencies can be trusted`;
  const wrong = names.find((name) => !CALLER_SHAPE.test(name));
  return wrong === undefined
    ? undefined
    : `the agency name ${JSON.stringify(wrong.slice(0, 80))} is invalid: use 1 to 64 printable ASCII characters without spaces`;
}

export const trustedAgenciesToWire = (names: readonly string[] | undefined) =>
  names && { trustedAgencies: { names: [...names] } };

/** The names are sorted and distinct, so that equal lists have equal bytes. */
export const trustedAgenciesFromWire = (
  wire: { readonly names?: readonly string[] | null } | null | undefined,
) => (wire ? { trustedAgencies: [...new Set(wire.names ?? [])].sort() } : undefined);
