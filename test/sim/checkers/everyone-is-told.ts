/**
 * Compares the order changes in the log with the messages that buyers received. EveryoneIsTold: a buyer is notified of each
 * relevant change and of nothing else. ToldInOrder: messages arrive in the order of the changes. OneIdAMessage: a redelivered
 * message keeps its id, and no other message has that id. ToldIsDurable: no message reports a change that an ack quorum does not
 * hold yet.
 */
import type { pb } from '../../../src/proto/index.js';
import { reportOf } from '../../../src/proto/order-reports.js';
import type { Checker, SimEvent, World } from '../world.js';
import { copiesOf } from './acks.js';
import { type Fail, runName, runOf } from './books.js';
import type { CanonCommand, CanonEntry, CanonListener } from './canon.js';
import type { DurableLogs } from './durable-logs.js';

type Message = Extract<SimEvent, { kind: 'message' }>;

interface Change {
  readonly what: string;
  readonly group: number;
  readonly index: number;
}

interface ToldOrder {
  isSold: boolean;
  /** The state of each refund record, in the order of their numbers. */
  debts: readonly string[];
  /** The changes of which the buyer must be notified. */
  readonly changes: Change[];
  /** The revisions of which the buyer was notified, in the order of first arrival. */
  readonly heard: number[];
  /** Whether a delivery attempt failed, as far as the sender knows. The retry may be hours later. */
  isPutOff: boolean;
}

/** Matches the plain key that stores a buyer's contact details. */
const CONTACT = /(?:^|\/)contact\/(.+)$/;

export class EveryoneIsTold implements CanonListener, Checker {
  readonly name = 'EveryoneIsTold';
  /** By buyer and reference. */
  readonly #orders = new Map<string, ToldOrder>();
  /** The buyers who have registered contact details. */
  readonly #reachable = new Set<string>();
  /** The message for each message id, and the id for each message. */
  readonly #ids = new Map<string, string>();
  readonly #messages = new Map<string, string>();

  constructor(
    private readonly logs: DurableLogs,
    private readonly world: () => World | undefined,
    private readonly fail: Fail,
  ) {}

  // --- order changes in the log ---

  entry(entry: CanonEntry): void {
    for (const sent of entry.commands) {
      const { command, answer } = sent;
      if (command === undefined || answer.refusal || answer.repeated === true) continue;
      const buyer = CONTACT.exec(command.kvCompareAndSet?.key ?? '')?.[1];
      if (buyer !== undefined) this.#reachable.add(buyer);
      else for (const what of this.#follow(sent)) this.#note(sent, { what, ...positionOf(entry) });
    }
  }

  /**
   * Applies a command to the tracked order.
   * @returns the changes of which the buyer must be notified
   */
  #follow(sent: CanonCommand): readonly string[] {
    const { command = {}, answer } = sent;
    const name = nameOf(sent);
    if (name === undefined) return [];
    if (command.purchase) {
      const isSold = !command.purchase.holdMs;
      this.#orders.set(name, { isSold, debts: [], changes: [], heard: [], isPutOff: false });
      return isSold ? ['sold'] : [];
    }
    const order = this.#orders.get(name);
    if (order === undefined || !answer.order) return [];
    const before = { ...order };
    order.isSold ||= answer.order.state === 'sold';
    order.debts = (answer.order.money?.debts ?? []).map(({ state }) => state ?? '');
    if (command.refund) return ['refunded'];
    const news = order.debts.flatMap((state, at) => (state === before.debts[at] ? [] : (DEBTS[state] ?? [])));
    return order.isSold && !before.isSold ? ['sold', ...news] : news;
  }

  #note(sent: CanonCommand, change: Change): void {
    this.#orders.get(nameOf(sent) ?? '')?.changes.push(change);
  }

  // --- notifications ---

  see(event: SimEvent): void {
    if (event.kind !== 'message') return;
    const order = this.#orders.get(`${event.buyer} ${event.order}`);
    if (order === undefined) {
      this.fail(this.name, `${event.buyer} is told of ${event.order}, which nobody bought`);
      return;
    }
    if (!event.answered) order.isPutOff = true;
    this.#checkId(event);
    if (event.arrived && !order.heard.includes(event.revision)) this.#hear(event, order);
  }

  #checkId({ id, buyer, order, revision, what }: Message): void {
    const message = `${buyer} ${order} ${revision} ${what}`;
    const other = this.#ids.get(id) ?? message;
    const known = this.#messages.get(message) ?? id;
    if (other !== message) this.fail('OneIdAMessage', `${id} is "${message}", and was "${other}"`);
    if (known !== id) this.fail('OneIdAMessage', `"${message}" comes as ${id}, and came as ${known}`);
    this.#ids.set(id, message);
    this.#messages.set(message, id);
  }

  /** Checks the first delivery of a notification. */
  #hear({ buyer, order: reference, revision, what }: Message, order: ToldOrder): void {
    const { changes, heard } = order;
    const change = changes[heard.length];
    const told = `${buyer} is told that ${reference} is ${what} (${revision})`;
    if (change?.what !== what || revision < (heard.at(-1) ?? 0)) {
      const happened = changes.map((each) => each.what).join(', ');
      this.fail('ToldInOrder', `${told} after ${heard.length} others; what happened to it: ${happened}`);
      return;
    }
    heard.push(revision);
    const world = this.world();
    const lost = world?.nodes.filter((node) => node.lost).length ?? 0;
    const copies = copiesOf(this.logs, change.group, change.index, () => true);
    if (copies + lost < (world?.ackQuorum ?? 1))
      this.fail(
        'ToldIsDurable',
        `${told}, by entry ${change.index} of group ${change.group}, which is on ${copies} disks`,
      );
  }

  awaits(isRenewed: boolean): string | undefined {
    for (const [name, { changes, heard, isPutOff }] of this.#orders) {
      if (heard.length === changes.length || (isPutOff && !isRenewed)) continue;
      if (!this.#reachable.has(name.slice(0, name.indexOf(' ')))) continue;
      const missing = changes.slice(heard.length).map(({ what }) => what);
      return `the buyer of ${name} was not told: ${missing.join(', ')}`;
    }
    return undefined;
  }
}

const DEBTS: Readonly<Record<string, string>> = {
  owed: 'owed back',
  back: 'money back',
  failed: 'refund failed',
};

const positionOf = ({ group, index }: CanonEntry): Pick<Change, 'group' | 'index'> => ({ group, index });

/** Buyer and reference of the order that a command is about. */
function nameOf({ caller, command = {} }: CanonCommand): string | undefined {
  const { purchase, confirm, cancel, refund } = command;
  const ref: pb.OrderRef.$Properties | null | undefined =
    (confirm ?? command.extendHold ?? cancel ?? refund ?? reportOf(command))?.order ?? undefined;
  const orderId = purchase ? command.requestId : ref?.orderId;
  return orderId ? `${caller} ${runName(runOf(command))}/${orderId}` : undefined;
}
