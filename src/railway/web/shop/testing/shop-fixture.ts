/** The set-up and the steps of a buyer that the tests of the shop share. */
import { beforeEach, vi } from 'vitest';
import { headerIdentity, JOURNEY, type SimGateway, simGateway } from '../../../../../test/web/sim-gateway.js';
import { RailkvError, type Reason } from '../../../../client/index.js';
import type { Buyer, Identity } from '../../gateway.js';
import type { SessionKeys } from '../../identity/signed-cookie.js';
import { shopApp } from '../app.js';
import { Visitor } from './visitor.js';

export const TRAINS = `/en/trains?${new URLSearchParams(JOURNEY)}`;
export const RESERVE = 'Reserve and continue';
export const ALICE = { name: 'alice' };

export let sim: SimGateway;
export let alice: Visitor;

/** Gives each test of the calling file a new cluster in `sim`, and a new browser in `alice`. */
export function useShop(): void {
  beforeEach(async () => {
    sim = await simGateway();
    newBrowser();
  });
}

export function newBrowser(): void {
  alice = visitor();
}

export const visitor = (headers = {}, identity: Identity = headerIdentity, keys?: SessionKeys): Visitor =>
  new Visitor(shopApp(sim.gateway, sim.sales, identity, keys), headers);
export const bob = (): Visitor => visitor({ 'x-railkv-caller': 'bob' });
export const openForm = async (who = alice, train = 'G1'): Promise<Visitor> =>
  (await who.open(TRAINS)).follow(`${train} Second class`);
export const ordersOfAlice = async () => (await sim.sales.orders(ALICE)).orders.map(({ order }) => order);
export const typedIn = (who: Visitor) => who.form('Update the summary')[1]?.getAll('document');
export const failure = (reason: Reason): RailkvError =>
  new RailkvError(reason, 'node n1 at 10.0.0.7:7201 failed');

/** A browser on a shop with a sign-in, whose session the test changes. */
export function signedIn(buyer: Buyer = ALICE) {
  const session: { buyer: Buyer | undefined } = { buyer };
  const buyerOfSession = vi.fn(async () => session.buyer);
  const identity = { ...headerIdentity, buyerOfSession, signInUrl: (returnTo: string) => returnTo };
  return { browser: visitor({}, identity), session, buyerOfSession };
}

export async function reserve(...documents: string[]): Promise<string> {
  await openForm();
  for (const _ of documents.slice(1)) await alice.press('Add a passenger');
  return (await alice.press(RESERVE, { document: documents })).url;
}

export async function buy(...documents: string[]): Promise<string> {
  const order = await reserve(...documents);
  await sim.payAtBank((await alice.follow('Pay ¥')).url);
  return (await alice.open(order)).url;
}
