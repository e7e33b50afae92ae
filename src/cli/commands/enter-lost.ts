/** `railkv sale enter-lost`: enters an order that a restore or a recovery has lost. */
import type { Command } from '@commander-js/extra-typings';
import { addExamples, type Cli } from '../cli.js';
import { buyerOf, buyerOption, clusterOptions, collect, timezoneOption } from '../options.js';
import { parsePassengers, withChoices } from '../passengers.js';
import { findOffer, journeyOptions, orderResult, trainChoiceOf } from '../purchase.js';

const NOTES = `It works while the sale is stopped, needs the role operator, and is safe to repeat. The order has no price, also on a line with fares.
Do not enter an order that was paid through railkv, because the reconciliation refunds it. docs/backup.md#entering-lost-tickets has the procedure.`;

export function addEnterLost(sale: Command, cli: Cli): void {
  const own = sale
    .command('enter-lost')
    .description("After a restore or a recovery, enter a lost order from the railway's own records.");
  const command = journeyOptions(own)
    .requiredOption('--order-id <id>', 'the id that the order had, which is the last part of its reference')
    .requiredOption('--class <class>', 'seat class, such as second, first or business')
    .requiredOption('--passenger <id>', 'passenger id; repeat for each passenger', collect)
    .requiredOption('--seat <seat>', 'the seat on the ticket, such as 3-12A; one for each passenger', collect)
    .option('--kind <[id=]kind>', "a passenger's reduced fare, such as B=child; repeat for each", collect);
  addExamples(
    command,
    [
      'railkv sale enter-lost --order-id 4711 --buyer alice --train G1 --date +14d --from VNP --to AOH --class second --passenger P1 --seat 4-12A',
    ],
    NOTES,
  );
  clusterOptions(timezoneOption(buyerOption(command))).action((values) =>
    cli.run(command, 'changes', async (invocation) => {
      const passengers = withChoices(parsePassengers(values.passenger), values).map(
        ({ seat = '', ...passenger }) => ({ ...passenger, seat }),
      );
      const choice = trainChoiceOf(values);
      const client = await invocation.client();
      const offer = await findOffer(client, choice, invocation);
      const order = await client.tickets.enterLost({
        offer,
        orderId: values.orderId,
        class: values.class,
        passengers,
        ...invocation.call,
        ...buyerOf(values),
      });
      return await orderResult({ order }, offer.timezone, invocation, values.buyer);
    }),
  );
}
