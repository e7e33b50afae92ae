/** The page about orders is drawn from what apply reads. After a change: npx vitest run src/store/tickets/orders/order-states.test.ts -u */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { MONEY_WORDS, type MoneyState, NO_PRICE } from './money.js';
import { TICKET_WORDS, type TicketStatus } from './order.js';
import { CHANGES } from './order-history.js';
import { RULES, type Rule } from './order-states.js';

const PAGE = new URL('../../../../docs/reference/orders.md', import.meta.url);

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');

const moneyWord = (state: MoneyState): string => (state === NO_PRICE ? 'no price' : MONEY_WORDS[state]);
const ticketWords = (states: readonly TicketStatus[]): string =>
  states.map((state) => TICKET_WORDS[state]).join(', ');
const happenings = ({ on }: Rule): string =>
  on.map((each) => (each.includes(' ') ? each : `\`${each}\``)).join(', ');

const steps = RULES.flatMap((rule) => {
  const { tickets, money, next } = rule;
  if (typeof next === 'string') return [];
  const toMoney = next.money === undefined ? money : [next.money];
  return [
    [
      ticketWords(tickets),
      money.map(moneyWord).join(', '),
      happenings(rule),
      next.tickets === undefined ? ticketWords(tickets) : TICKET_WORDS[next.tickets],
      toMoney.map(moneyWord).join(', '),
    ],
  ];
});

const changes = Object.values(CHANGES).map(({ word, notifies }) => [word, notifies ? 'yes' : '']);

it('the page about orders says what apply does', async () => {
  const tables: Readonly<Record<string, string>> = {
    steps: table(['tickets', 'money', 'event', 'tickets after', 'money after'], steps),
    changes: table(['change', 'notifies the buyer'], changes),
  };
  const page = readFileSync(PAGE, 'utf8').replaceAll(
    /(<!-- (\w+) -->\n)[\s\S]*?(<!-- end -->)/g,
    (_, begin: string, name: string, end: string) => `${begin}${tables[name]}\n${end}`,
  );
  await expect(page).toMatchFileSnapshot(fileURLToPath(PAGE));
});
