/**
 * Searches for a train, orders a ticket and pays for it: node dist/examples/buy-a-ticket.js [seeds] [date]
 * It needs the sample timetable, the services and the sandbox bank, all of which npm start provides.
 */
import { connect, formatAmount } from 'railkv/client';

const inFourDays = new Date(Date.now() + 4 * 86_400_000).toISOString().slice(0, 10);
const [seeds = '127.0.0.1:7201', date = inFourDays] = process.argv.slice(2);
const railkv = await connect({ seeds: seeds.split(','), caller: 'buy-a-ticket' });

const { offers } = await railkv.tickets.search({ from: '北京南', to: '上海虹桥', date });
const offer = offers.find(({ classes }) => classes.some((c) => c.class === 'second' && c.seatsLeft > 0));
if (!offer) throw new Error(`no second-class seat is on sale on ${date}`);

const passenger = crypto.randomUUID(); // A pseudonym for the travel document.
const { order } = await railkv.orders.place({ offer, class: 'second', passengers: [passenger] });
const { url, amount, currency } = await railkv.orders.pay(order.reference);
// A real buyer pays on the page at this URL. The sandbox bank also accepts a test card by POST.
await fetch(url, { method: 'POST', body: new URLSearchParams({ card: 'good' }) });

const { state, tickets } = (await railkv.orders.get(order.reference)).order;
if (state !== 'sold')
  throw new Error(`the order ${order.reference} is ${state}: check its payment at ${url}`);
const seat = `coach ${tickets[0]?.coach}, seat ${tickets[0]?.seat}`;
console.log(
  `paid ${formatAmount(amount, currency)} for ${order.run.train} on ${date}: ${seat}, ${order.reference}`,
);
await railkv.close();
