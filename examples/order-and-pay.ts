/**
 * Orders a ticket, pays for it and refunds it: node dist/examples/order-and-pay.js [seeds] [date]
 * It needs the sample timetable, the services and the sandbox bank, all of which npm start provides.
 */
import { connect, formatAmount } from 'railkv/client';

const inFourDays = new Date(Date.now() + 4 * 86_400_000).toISOString().slice(0, 10);
const [seeds = '127.0.0.1:7201', date = inFourDays] = process.argv.slice(2);
const railkv = await connect({ seeds: seeds.split(','), caller: `passenger-${Date.now()}` });

const train = { train: 'G1', date, from: '北京南', to: '上海虹桥' };
const passenger = crypto.randomUUID(); // A pseudonym for the travel document.
const { order, price } = await railkv.orders.place({ ...train, class: 'second', passengers: [passenger] });

const { url, currency } = await railkv.orders.pay(order.reference);
console.log(`to pay: ${formatAmount(price, currency)} for ${order.reference}`);
// A real buyer does this on the bank's checkout page.
await fetch(url, { method: 'POST', body: new URLSearchParams({ card: 'good' }) });

const paid = await railkv.orders.get(order.reference);
console.log(`${paid.order.state}: coach ${order.tickets[0]?.coach} seat ${order.tickets[0]?.seat}`);

const quote = await railkv.orders.quoteRefund(order.reference);
const { order: returned } = await railkv.orders.refund(order.reference, quote);
console.log(`${returned.state}: ${formatAmount(quote.back, currency)} comes back, ${quote.rule}`);
await railkv.close();
