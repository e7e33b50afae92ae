/** Tests that the checkout keeps what a buyer has entered: drafts, reserved orders, saved passengers and the e-mail address. */
import { describe, expect, it } from 'vitest';
import { flatFares } from '../../../../../test/sim/order-services.js';
import { FARE, headerIdentity, JOURNEY } from '../../../../../test/web/sim-gateway.js';
import { shopApp } from '../app.js';
import {
  ALICE,
  alice,
  failure,
  openForm,
  ordersOfAlice,
  RESERVE,
  reserve,
  signedIn,
  sim,
  typedIn,
  useShop,
  visitor,
} from '../testing/shop-fixture.js';
import type { Visitor } from '../testing/visitor.js';

useShop();

describe('typed input', () => {
  const TYPED = ['AAAAA1', ''];
  const type = async (who = alice): Promise<string> =>
    (await (await openForm(who)).press('Add a passenger', { document: 'AAAAA1' })).url;

  it('survives a reload, the other language, and a restart with rotated keys', async () => {
    const first = visitor({}, headerIdentity, ['old']);
    const form = await type(first);
    expect(typedIn(await first.open(form))).toEqual(TYPED);
    await first.open(...first.form(RESERVE, { document: ['AAAAA1', 'half'], edit: 'language:zh' }));
    expect([first.url, first.markup]).toEqual([
      form.replace('/en/', '/zh/'),
      expect.stringContaining('value="half"'),
    ]);
    for (const [keys, typed] of [
      [
        ['new', 'old'],
        ['AAAAA1', 'half'],
      ],
      [['new'], ['']],
    ] as const) {
      const restarted = visitor({}, headerIdentity, keys);
      restarted.cookies.set('railkv-draft', first.cookies.get('railkv-draft')!);
      expect(typedIn(await restarted.open(form))).toEqual(typed);
    }
  });

  it('is separate for two trains, and expires after two hours', async () => {
    const form = await type();
    await (await openForm(alice, 'G3')).press('Update the summary', { document: 'BBBBB2' });
    expect([typedIn(alice), typedIn(await alice.open(form))]).toEqual([['BBBBB2'], TYPED]);
    await sim.cluster.run(2 * 3_600_000);
    expect(typedIn(await alice.open(form))).toEqual(['']);
  });

  it('survives the end of the session, and is hidden from the next user of the browser', async () => {
    const { browser, session } = signedIn();
    const request = (await openForm(browser)).form(RESERVE, { document: 'AAAAA1' });
    session.buyer = undefined;
    expect((await browser.open(...request)).text).toContain('Please sign in');
    const back = browser.link('Sign in');
    session.buyer = { name: 'bob' };
    expect((await browser.open(back)).markup).not.toContain('AAAAA1');
    expect((await browser.open(...request)).markup).not.toContain('AAAAA1');
    expect((await sim.sales.orders({ name: 'bob' })).orders).toEqual([]);
    session.buyer = ALICE;
    expect(typedIn(await browser.open(back))).toEqual(['AAAAA1']);
  });

  it("survives the buyer's rate limit", async () => {
    const { browser, buyerOfSession } = signedIn();
    await openForm(browser);
    buyerOfSession.mockRejectedValueOnce(failure('RATE_LIMITED'));
    expect((await browser.press(RESERVE, { document: 'AAAAA1' })).status).toBe(429);
    expect((await browser.press('Try again')).text).toContain('Your seats are reserved');
  });

  it('survives a sold-out class, and goes on to the next train', async () => {
    await openForm();
    const offer = (await sim.catalogue.search(JOURNEY)).offers[0]!;
    for (const group of 'abcde')
      await sim.railway.tickets.buy({
        offer,
        class: 'second',
        passengers: [...'12345'].map((at) => group + at),
      });
    await sim.cluster.run(2_000);
    await alice.press(RESERVE, { document: ['AAAAA1', 'BBBBB2'], fare: [`:${FARE}`, `child:${FARE / 2}`] });
    expect(alice.text).toMatch(/Sold out.*We have kept your passengers.*The next trains/);
    await alice.follow('G3 Second class');
    expect((await alice.press(RESERVE)).text).toMatch(/G3.*AAA1 Adult.*BBB2 Child/);
  });

  it('stays within the budget for headers, and is shown even if it exceeds it', async () => {
    const app = shopApp(sim.gateway, sim.sales, headerIdentity);
    const noise = (length: number, seed: number): string =>
      String.fromCodePoint(
        ...Array.from({ length }, (_, at) => 0x4e00 + (((at + seed) ** 3 * 7_919) % 20_000)),
      );
    await openForm();
    for (const [length, status] of [
      [18, 303],
      [64, 200],
    ] as const) {
      const document = [1, 2, 3, 4, 5].map((at) => noise(length, 100 * at));
      const label = document.map((_, at) => noise(length / 2, 1_000 + 100 * at));
      const [url, body] = alice.form('Update the summary', { document, label });
      const response = await app.request(url, { method: 'POST', body: body! });
      expect([response.status, response.headers.get('set-cookie')!.length < 1_500]).toEqual([status, true]);
      if (status === 200) expect(await response.text()).toContain(document[4]);
    }
  });

  it('is ignored if the cookie was altered', async () => {
    const form = await type();
    alice.cookies.set('railkv-draft', `AAAA${alice.cookies.get('railkv-draft')!.slice(4)}`);
    expect(typedIn(await alice.open(form))).toEqual(['']);
  });
});

describe('a reserved order', () => {
  it('is corrected from its form, and keeps its seats', async () => {
    await (await openForm()).press(RESERVE, { document: 'TYPO11', seat: '1-4C' });
    for (const document of ['TYPO22', 'TYPO33', 'TYPO44', 'AAAAA1']) {
      await alice.follow('Change passengers or seats');
      expect(typedIn(alice)).toEqual([expect.stringContaining('TYPO')]);
      await alice.press('Save and continue', { document });
    }
    expect(alice.text).toMatch(/AAA1.*seat 4C/);
    expect((await ordersOfAlice()).filter(({ state }) => state === 'held')).toHaveLength(1);
  });

  const SAVE = 'Save and continue';
  const correct = (who = alice): Promise<Visitor> => who.follow('Change passengers or seats');
  const heldSeats = async () =>
    (await ordersOfAlice()).find(({ state }) => state === 'held')?.tickets.map(({ seat }) => seat);

  it.each(['the same', 'another'])(
    'follows a new preference, and seats an added passenger, in %s browser',
    async (browser) => {
      await (await openForm()).press(RESERVE, {
        document: ['AAAAA1', 'BBBBB2'],
        fare: [`:${FARE}`, `:${FARE}`],
        seat: ['1-4A', '1-4B'],
      });
      const who = browser === 'another' ? await visitor().open(alice.url) : alice;
      await (await correct(who)).press(SAVE, { preference: ['aisle', ''] });
      const moved = await heldSeats();
      expect(moved).toEqual([expect.stringMatching(/[CD]$/), '4B']);
      await (await correct(who)).press('Add a passenger');
      await who.press(SAVE, { document: [...typedIn(who)!.slice(0, 2), 'CCCCC3'] });
      expect(await heldSeats()).toEqual([...moved!, expect.any(String)]);
    },
  );

  it('keeps a chosen seat against the preference of the earlier order', async () => {
    await (await openForm()).press(RESERVE, { document: 'TYPO11', preference: 'window', seat: '1-4C' });
    await (await correct()).press(SAVE, { document: 'AAAAA1' });
    expect([alice.text, await heldSeats()]).toEqual([expect.stringContaining('AAA1'), ['4C']]);
  });

  it('does not ignore a preference beside a newly chosen seat, and follows it once the seats are cleared', async () => {
    await (await openForm()).press(RESERVE, {
      document: ['AAAAA1', 'BBBBB2'],
      fare: [`:${FARE}`, `:${FARE}`],
      seat: ['1-4A', '1-4B'],
    });
    await (await correct()).press(SAVE, { preference: ['aisle', ''], seat: ['1-4A', '1-5B'] });
    expect(alice.text).toContain('Remove the preference, or clear the seats');
    await (await alice.press('Clear the seats')).press(SAVE);
    expect(await heldSeats()).toEqual([expect.stringMatching(/[CD]$/), '4B']);
  });

  it('is listed once after its corrections', async () => {
    await reserve('TYPO11');
    for (const document of ['TYPO22', 'AAAAA1']) await (await correct()).press(SAVE, { document });
    const { url } = alice;
    expect((await alice.open('/en/orders')).text.match(/View the order/g)).toHaveLength(1);
    expect(alice.link('View the order')).toBe(url);
  });

  it('says that a correction costs the new fare, and offers both prices', async () => {
    await reserve('TYPO11');
    await correct();
    expect(alice.text).not.toContain('The fare has changed');
    sim.services.fares = flatFares(60_000);
    await alice.press(SAVE, { document: 'AAAAA1' });
    expect(alice.text).toMatch(/To keep the price of ¥553.*Total ¥600/);
    expect((await visitor().open(alice.link('Back to the payment'))).text).toContain('Pay ¥553');
    expect((await alice.press(SAVE)).text).toMatch(/AAA1.*Pay ¥600/);
  });

  it('stays as it is if the buyer goes back and submits again', async () => {
    const order = await reserve('AAAAA1');
    expect((await (await openForm()).press('Save and continue')).url).toBe(order);
  });

  it('can be corrected in another browser', async () => {
    const other = await visitor().open(await reserve('AAAAA1', 'BBBBB2'));
    await (await other.follow('Change passengers or seats')).press('Remove Passenger 1');
    expect((await other.press('Save and continue')).text).toMatch(/BBB2.*Pay ¥553/);
  });
});

describe('a saved passenger', () => {
  it('is added with one button, named on the order, and can be removed', async () => {
    await (await openForm()).press(RESERVE, { document: 'E12345678', label: 'E12345678' });
    expect(alice.text).toContain('without a long number');
    const order = (await alice.press(RESERVE, { label: 'Mei', fare: `child:${FARE / 2}` })).url;
    await sim.payAtBank((await alice.follow('Pay ¥')).url);
    expect((await alice.open(order)).text).toContain('Mei •••• 5678');
    const later = await (await openForm(visitor(), 'G3')).press('Add Mei');
    expect((await later.press(RESERVE)).text).toMatch(/Mei •••• 5678 Child/);
    await (await later.open('/en/passengers')).press('Remove Mei');
    expect(await sim.sales.savedPassengers(ALICE)).toEqual([]);
  });
});

describe('the e-mail address', () => {
  it('is the verified one by default, and never another', async () => {
    const { browser } = signedIn({ ...ALICE, email: 'alice@example.com' });
    await (await openForm(browser)).press(RESERVE, { document: 'AAAAA1', email: 'stranger@example.com' });
    expect(browser.text).toContain('We have no e-mail address for you');
    await (await browser.follow('Change passengers')).press('Save and continue');
    expect(await sim.sales.contact(ALICE)).toMatchObject({ email: 'alice@example.com', language: 'en' });
  });

  it('stays off for a buyer who has declined it', async () => {
    await sim.sales.updateContact(ALICE, { email: '', language: 'en' });
    const { browser } = signedIn({ ...ALICE, email: 'alice@example.com' });
    await (await openForm(browser)).press(RESERVE, { document: 'AAAAA1' });
    expect((await sim.sales.contact(ALICE)).email).toBeUndefined();
  });

  it('is typed on a cluster without sign-in, and an invalid one orders nothing', async () => {
    await (await openForm()).press(RESERVE, { document: 'AAAAA1', email: 'no address' });
    expect([alice.text, await ordersOfAlice()]).toEqual([
      expect.stringContaining('Enter an address such as'),
      [],
    ]);
    expect((await alice.press(RESERVE, { email: 'a@example.com' })).text).toContain(
      'changes to a@example.com',
    );
  });
});
