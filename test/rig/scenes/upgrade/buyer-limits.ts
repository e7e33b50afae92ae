/** Checks that the service processes of two releases enforce one buyer's limit of unpaid orders together, through the list that they share. */

import { connect, type RailkvClient, RailkvError } from '../../../../src/client/index.js';
import { eventually } from '../../../eventually.js';
import type { Journey } from '../../load/plan.js';
import type { Stage } from '../../stage.js';

const RACES = 10;

export async function checkBuyerLimits(stage: Stage, { trip }: Journey): Promise<void> {
  const { nodes, railkv } = stage.cluster;
  // A process is ready before the nodes list it.
  const addresses = await eventually('both service processes to be listed', async () => {
    const listed = [...new Set((await railkv.cluster.describe()).services)];
    return listed.length === 2 && listed;
  });
  const clients = await Promise.all(
    addresses.map((only) => {
      const addressMap = Object.fromEntries(addresses.map((address) => [address, only]));
      return connect({ seeds: nodes.seeds, caller: 'counter', addressMap });
    }),
  );
  /** @returns the order's reference, or undefined if the buyer's limit refused it */
  const place = async ({ orders }: RailkvClient, buyer: string, at: number): Promise<string | undefined> => {
    try {
      const request = { offer: trip, class: 'second', passengers: [`${buyer}-${at}`], buyer };
      return (await orders.place(request)).order.reference;
    } catch (error) {
      if (error instanceof RailkvError && error.reason === 'ORDER_LIMIT') return undefined;
      throw error;
    }
  };
  const wrong: string[] = [];
  for (let race = 0; race < RACES; race += 1) {
    const buyer = `limited-${race}`;
    const ordered = race % 2 === 0 ? clients : clients.toReversed();
    // The first two buyers order through one process after the other. The others order through both at the same time.
    const placed: (string | undefined)[] = [];
    if (race < 2) for (const [at, client] of ordered.entries()) placed.push(await place(client, buyer, at));
    else placed.push(...(await Promise.all(ordered.map((client, at) => place(client, buyer, at)))));
    const held = placed.filter((reference) => reference !== undefined);
    if (held.length !== 1) wrong.push(`${buyer} has ${held.length} unpaid orders instead of one`);
    for (const reference of held) await railkv.orders.cancel(reference, { buyer });
  }
  await Promise.all(clients.map((client) => client.close()));
  stage.report(wrong);
  stage.check(
    `${RACES} buyers got one unpaid order each from an old and a new service process`,
    wrong.length === 0,
  );
}
