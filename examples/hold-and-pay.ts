/**
 * Holds seats, confirms them, and refunds one: node dist/examples/hold-and-pay.js [seeds] [date]
 * railkv charges nothing here. This is the flow of an application that takes the money itself, between the hold and the confirmation.
 * It also shows how to handle a purchase whose outcome is unknown. It needs the sample timetable.
 * own-payments/ has a whole backend, which also survives a crash.
 */
import { connect, type Order, RailkvError } from 'railkv/client';

const inFourDays = new Date(Date.now() + 4 * 86_400_000).toISOString().slice(0, 10);
const [seeds = '127.0.0.1:7201', date = inFourDays] = process.argv.slice(2);
const railkv = await connect({ seeds: seeds.split(','), caller: 'hold-and-pay' });
// The sample timetable has fares, so a sale that railkv does not charge must be declared.
const noPrice = true;

/** A purchase has three possible outcomes: it succeeded, it was rejected, or it is not known yet. */
async function hold(passengers: readonly string[]): Promise<Order> {
  const train = { train: 'G1', date, from: '北京南', to: '上海虹桥' };
  try {
    return await railkv.tickets.hold({ ...train, class: 'second', passengers, holdMs: 10 * 60_000, noPrice });
  } catch (error) {
    if (!(error instanceof RailkvError) || error.reason !== 'UNKNOWN') throw error;
    // No leader responded within ten seconds. With the reference, settle finds out the outcome, immediately or after a restart.
    const settlement = await railkv.tickets.settle(error.metadata.reference ?? '', { timeoutMs: 60_000 });
    if (settlement.outcome === 'done' && settlement.order) return settlement.order;
    throw error; // The hold was rejected or never ran, and it cannot run later.
  }
}

const family = [crypto.randomUUID(), crypto.randomUUID()];
const held = await hold(family);
console.log(`held until ${new Date(held.holdUntilMs ?? 0).toISOString()}: ${seatsOf(held)}`);

const sold = await railkv.tickets.confirm(held.reference, { noPrice });
console.log(`sold: ${seatsOf(sold)}`);

const left = await railkv.tickets.refund(held.reference, { passengers: family.slice(1) });
console.log(`after the refund: ${seatsOf(left)}`);

// This read returns the latest state of the order, or fails.
const order = await railkv.tickets.order(held.reference);
console.log(`${order.reference}: ${order.tickets.map(({ state }) => state).join(', ')}`);
await railkv.close();

function seatsOf({ tickets }: Order): string {
  return tickets.map(({ coach, seat, state }) => `coach ${coach} seat ${seat} (${state})`).join(', ');
}
