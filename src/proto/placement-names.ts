/** The names of the enum values in placement.proto, as used in output and JSON. Each list is in the order of the enum's numbers. */

export const NODE_STATES = ['active', 'draining', 'decommissioning', 'removed'] as const;
export type NodeState = (typeof NODE_STATES)[number];

export const NODE_HEALTHS = ['up', 'disconnected', 'down'] as const;
export type NodeHealth = (typeof NODE_HEALTHS)[number];

/** The wire numbers of the sales modes. 0 means "unchanged" in a request, and `open` in stored settings. */
const SALES_MODE_NUMBERS = { open: 1, notify: 2, paid: 3 } as const;
/**
 * The sales mode of a cluster. `open`: buyers buy directly and are not notified. `notify`: order changes are recorded and buyers
 * are notified. `paid`: as `notify`, and buyers must buy through the order service.
 */
export type SalesMode = keyof typeof SALES_MODE_NUMBERS;
/** The modes, from the most permissive to the strictest. */
export const SALES_MODES = Object.keys(SALES_MODE_NUMBERS) as readonly SalesMode[];

export const salesToWire = (mode: SalesMode): number => SALES_MODE_NUMBERS[mode];
export const salesFromWire = (wire: number | null | undefined): SalesMode =>
  SALES_MODES.find((mode) => SALES_MODE_NUMBERS[mode] === wire) ?? 'open';

export const OPERATOR_KINDS = [
  'unspecified',
  'repair',
  'zone',
  'balance-replica',
  'balance-leader',
  'drain',
  'split',
  'admin',
  'node-drain',
  'node-decommission',
] as const;
export type OperatorKind = (typeof OPERATOR_KINDS)[number];

/** Whether a request that adds or removes a voter keeps the wanted number of voters (`repair`) or changes it (`resize`). */
export const REQUEST_KINDS = ['other', 'repair', 'resize'] as const;
export type RequestKind = (typeof REQUEST_KINDS)[number];

export const OPERATOR_RESULTS = [
  'running',
  'done',
  'cancelled',
  'replaced',
  'timed-out',
  'failed',
  'obsolete',
] as const;
export type OperatorResult = (typeof OPERATOR_RESULTS)[number];
