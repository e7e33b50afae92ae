/** The history: the record that buyers keep outside the cluster. Every load writes it, and every check and figure reads it. */

export interface Seat {
  readonly passenger: string;
  readonly coach: number;
  readonly seat: string;
}

/** An order as its buyer saw it last. */
export interface SeenOrder {
  readonly reference: string;
  readonly state: string;
  readonly seats: readonly Seat[];
}

/** One operation that has ended. A scene's history.jsonl has one on each line. */
export interface Entry {
  /**
   * An unpaid purchase is a `buy` or a `hold`. Later entries with its id `confirm`, `cancel` or `refund` it, or `settle` an unknown
   * outcome. An `order` is a whole paid order. A `query` reads a run, and `key` reads or swaps a plain key.
   */
  readonly kind:
    | 'buy'
    | 'hold'
    | 'confirm'
    | 'cancel'
    | 'refund'
    | 'settle'
    | 'order'
    | 'query'
    | 'search'
    | 'key';
  /** The name of the buyer, which is also the id of its order. */
  readonly id: string;
  readonly caller: string;
  readonly line: string;
  /** The time for which it was scheduled. All times are Unix ms. */
  readonly dueMs: number;
  readonly startMs: number;
  endMs: number;
  slowestCallMs: number;
  /** `ok`, or the reason of the error after all retries. Every reason but UNKNOWN promises that the last call had no effect. */
  outcome: string;
  message?: string;
  order?: SeenOrder;
  /** The references of all orders that were placed together, such as the legs of an itinerary. */
  legs?: readonly string[];
  via?: 'gateway';
  /** The tickets as the gateway showed them. */
  shown?: unknown;
  /** A write of a key. */
  swap?: { readonly expected: string | null; readonly value: string };
  swapped?: boolean;
  /** The value of the key that the operation found. */
  seen?: string | null;
}

export const hasFailed = ({ outcome }: Pick<Entry, 'outcome'>): boolean => outcome !== 'ok';

/** Whether the buyer has paid, and has seen the tickets. */
export const isSold = (entry: Pick<Entry, 'outcome' | 'order'>): boolean =>
  !hasFailed(entry) && entry.order?.state === 'sold';

export const ordersIn = (history: readonly Entry[]): Entry[] =>
  history.filter(({ kind }) => kind === 'order');

export const describeFailure = ({ kind, id, outcome, message }: Entry): string =>
  `${kind} ${id} ended with ${outcome}: ${message}`;
