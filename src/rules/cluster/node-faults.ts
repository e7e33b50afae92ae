/**
 * The one table of what each fault of a node means. Leaders, the placement driver, drains and `railkv status` all read it, so that
 * they agree on whether a group sells. server/host/node/own-condition.ts decides when a node has a fault.
 */

/** A fault of a node that still responds. A newer node may state reasons that this list lacks. */
export type NodeFaultReason =
  'disk-hung' | 'disk-slow' | 'disk-full' | 'disk-exhausted' | 'clock' | 'node-slow';

/** The values of each graded ability, from best to worst. */
const ACKNOWLEDGES = ['everything', 'no new data', 'nothing'] as const;
const LEADS = ['well', 'no new data', 'slowly', 'never'] as const;
const FORWARDS = ['well', 'as a second choice', 'badly'] as const;

export interface Capabilities {
  /** The entries that the node helps to commit. Payments, refunds and deletions are no new data. */
  readonly acknowledges: (typeof ACKNOWLEDGES)[number];
  /** Whether the node can store a vote. If it cannot, it counts for no quorum, like a node that is down. */
  readonly votes: boolean;
  /** How the node serves as a leader. It transfers its leaderships to any voter that leads better. */
  readonly leads: (typeof LEADS)[number];
  /** How the node forwards the calls of clients that cannot route. Its health check fails while a peer forwards well. */
  readonly forwards: (typeof FORWARDS)[number];
  /** If false, the placement driver moves a replica away when that lets its group write again. */
  readonly keepsReplicas: boolean;
  /** If false, the placement driver neither adds a replica to the node nor promotes its learners. */
  readonly receivesReplicas: boolean;
}

export interface FaultRow extends Capabilities {
  /** Completes a sentence that begins with the node's name. */
  readonly phrase: string;
}

export const HEALTHY: Capabilities = {
  acknowledges: 'everything',
  votes: true,
  leads: 'well',
  forwards: 'well',
  keepsReplicas: true,
  receivesReplicas: true,
};

/** The most serious fault comes first. */
export const NODE_FAULTS: Readonly<Record<NodeFaultReason, FaultRow>> = {
  'disk-hung': {
    phrase: 'has a disk that does not complete its writes',
    acknowledges: 'nothing',
    votes: false,
    leads: 'never',
    forwards: 'badly',
    // Only an administrator can know whether the disk will return, as for a node that is down.
    keepsReplicas: true,
    receivesReplicas: false,
  },
  'disk-exhausted': {
    phrase: 'has a full disk',
    acknowledges: 'nothing',
    votes: true,
    leads: 'never',
    forwards: 'well',
    keepsReplicas: false,
    receivesReplicas: false,
  },
  'disk-full': {
    phrase: 'has a full disk',
    acknowledges: 'no new data',
    votes: true,
    leads: 'no new data',
    forwards: 'well',
    keepsReplicas: false,
    receivesReplicas: false,
  },
  clock: {
    phrase: 'has a wrong clock',
    acknowledges: 'everything',
    votes: true,
    // A leader stamps its time on every entry, and a time far in the future would end all holds.
    leads: 'never',
    forwards: 'as a second choice',
    keepsReplicas: true,
    receivesReplicas: false,
  },
  'disk-slow': {
    phrase: 'has a slow disk',
    acknowledges: 'everything',
    votes: true,
    leads: 'slowly',
    forwards: 'as a second choice',
    keepsReplicas: true,
    receivesReplicas: false,
  },
  'node-slow': {
    phrase: 'responds slowly',
    acknowledges: 'everything',
    votes: true,
    leads: 'slowly',
    forwards: 'badly',
    keepsReplicas: true,
    receivesReplicas: false,
  },
};

/** A node's statement of its faults. It is undefined if the node has not been heard, which counts as healthy. */
export type Faulty = { readonly faults: readonly { readonly reason: NodeFaultReason }[] } | undefined;

const ROWS = Object.entries(NODE_FAULTS);

/** Returns the rows of a node's faults, the most serious first. A reason that only a newer node knows has no row. */
export const faultRowsOf = (node: Faulty): FaultRow[] =>
  ROWS.filter(([name]) => node?.faults.some(({ reason }) => reason === name)).map(([, row]) => row);

const worse = <Grade>(grades: readonly Grade[], a: Grade, b: Grade): Grade =>
  grades.indexOf(a) < grades.indexOf(b) ? b : a;

/** Returns what a node can do with all of its faults, which is the worst value of each column. It allocates nothing for a healthy node. */
export function capabilitiesOf(node: Faulty): Capabilities {
  if (node === undefined || node.faults.length === 0) return HEALTHY;
  return faultRowsOf(node).reduce<Capabilities>(
    (a, b) => ({
      acknowledges: worse(ACKNOWLEDGES, a.acknowledges, b.acknowledges),
      votes: a.votes && b.votes,
      leads: worse(LEADS, a.leads, b.leads),
      forwards: worse(FORWARDS, a.forwards, b.forwards),
      keepsReplicas: a.keepsReplicas && b.keepsReplicas,
      receivesReplicas: a.receivesReplicas && b.receivesReplicas,
    }),
    HEALTHY,
  );
}

/** Whether the node helps to acknowledge a sale, however slowly. */
export const storesSales = ({ acknowledges }: Capabilities): boolean => acknowledges === 'everything';

/** Whether the node accepts a sale as the leader, however slowly. */
export const sellsAsLeader = (can: Capabilities): boolean => can.leads !== 'never' && storesSales(can);
