import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { silentLogger } from '../../../env/env.js';
import { seededRandom } from '../../../env/seeded-random.js';
import { type Contact, UnreadableContact } from '../contacts.js';
import type { Channel, Failure } from './channel.js';
import { Delivery } from './delivery.js';
import type { Message } from './message.js';
import { Notifier } from './notifier.js';
import { FakeLedger, orderOf, shortId } from './testing/fake-ledger.js';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;

/** A way that does as the test says, and remembers what it was given. */
class TestWay implements Channel {
  readonly tries: { readonly id: string; readonly atMs: number }[] = [];
  answer: (message: Message) => Promise<Failure | undefined> = async () => undefined;

  constructor(
    readonly name: Channel['name'],
    private readonly clock: VirtualClock,
  ) {}

  receiver(contact: Contact | undefined): string | undefined {
    return this.name === 'e-mail'
      ? contact?.email && 'mail server'
      : contact?.webhook && new URL(contact.webhook).origin;
  }

  address(contact: Contact | undefined): string | undefined {
    return this.name === 'e-mail' ? contact?.email : contact?.webhook;
  }

  async send(message: Message): Promise<Failure | undefined> {
    this.tries.push({ id: message.id, atMs: this.clock.monotonicMs() });
    return await this.answer(message);
  }
}

const ALICE: Contact = { webhook: 'https://alice.example/', email: 'alice@alice.example', language: 'en' };

function world() {
  const clock = new VirtualClock();
  const ledger = new FakeLedger(clock);
  const webhook = new TestWay('webhook', clock);
  const mail = new TestWay('e-mail', clock);
  const contacts = new Map<string, Contact>([
    ['alice', { webhook: ALICE.webhook, language: 'en' }],
    ['both', ALICE],
  ]);
  const env = { clock, random: seededRandom(1), log: silentLogger };
  const notifier = (pauseMsMax?: number) => {
    const get = async (buyer: string) => {
      if (buyer === 'garbled') throw new UnreadableContact(buyer);
      return contacts.get(buyer);
    };
    const delivery = new Delivery([webhook, mail], clock, silentLogger);
    return new Notifier({ ledger, contacts: { get }, delivery, pauseMsMax, env });
  };
  const sold = (atMs = clock.wallMs()) => ({ kind: 'sold', atMs, amount: 110_600 });
  return { clock, ledger, webhook, mail, contacts, notifier, sold };
}

const REFERENCE = 'jinghu/G105/2026-12-22/o1';

describe('deliveries under load', () => {
  async function sellSteadily(count: number) {
    const { clock, ledger, webhook, notifier, sold } = world();
    const recordedAtMs = new Set<number>();
    ledger.beforeTold = async () => void recordedAtMs.add(clock.monotonicMs());
    const running = notifier();
    running.start();
    for (let n = 1; n <= count; n += 1) {
      ledger.sell('alice', orderOf(`o${n}`, [sold()]));
      await clock.advance(10);
      expect(webhook.tries, 'no message waits for a batch').toHaveLength(n);
    }
    return { clock, ledger, running, recordedAtMs };
  }

  it('are recorded in a few batches', async () => {
    const { clock, ledger, recordedAtMs } = await sellSteadily(90);
    await clock.advance(SECOND);
    expect([ledger.said.length, recordedAtMs.size]).toEqual([90, 3]);
  });

  it('are all recorded when the service stops', async () => {
    const { ledger, running } = await sellSteadily(10);
    await running.stop();
    expect(ledger.said).toHaveLength(10);
  });
});

describe('a buyer', () => {
  it('is notified once of each relevant change, in order, with an id made of order and revision', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    notifier().start();
    const changes = [
      { kind: 'held', atMs: 0 },
      sold(),
      { kind: 'closing', atMs: 0 },
      { kind: 'refunded', atMs: 0 },
    ];
    ledger.sell('alice', orderOf('o1', changes, { told: 1 }));
    await clock.advance(MINUTE);
    expect(webhook.tries.map(({ id }) => shortId(id))).toEqual([`${REFERENCE}#2`, `${REFERENCE}#4`]);
    expect(ledger.said).toEqual([
      [REFERENCE, { revision: 2 }],
      [REFERENCE, { revision: 4 }],
    ]);
  });

  it('is notified even if another buyer used the same key on the same train', async () => {
    const { clock, ledger, mail, contacts, notifier, sold } = world();
    for (const buyer of ['bob', 'carol'])
      contacts.set(buyer, { email: `${buyer}@example.com`, language: 'en' });
    ledger.beforeTold = () => new Promise((resolve) => clock.after(SECOND, resolve));
    notifier().start();
    for (const buyer of ['bob', 'carol']) {
      ledger.sell(buyer, orderOf('o1', [sold()]));
      await clock.advance(0);
    }
    expect(mail.tries).toHaveLength(2);
  });

  it('without a contact is immediately recorded as "nobody to tell"', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    notifier().start();
    ledger.sell('bob', orderOf('o1', [sold()]));
    await clock.advance(0);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1, failure: 'nobody to tell' }]]);
    expect(webhook.tries).toEqual([]);
  });

  it('with an invalid contact, or an unknown kind of change, is left to an operator', async () => {
    const { clock, ledger, notifier, sold } = world();
    notifier().start();
    ledger.sell('garbled', orderOf('o1', [sold()]));
    ledger.sell('alice', orderOf('o2', [{ kind: 'train moved', atMs: 0 }]));
    await clock.advance(0);
    expect(ledger.said.map(([, { failure }]) => failure).sort()).toEqual([
      'the key railkv/contact/garbled holds no contact: set it again, or delete it',
      'this version knows no message "train moved"',
    ]);
  });

  it('gets each e-mail once even while the webhook is down', async () => {
    const { clock, ledger, webhook, mail, notifier, sold } = world();
    webhook.answer = async () => ({ why: 'nobody listens there' });
    notifier().start();
    ledger.sell('both', orderOf('o1', [sold(), { kind: 'refunded', atMs: clock.wallMs() }]));
    await clock.advance(80 * HOUR);
    expect(mail.tries.map(({ id }) => shortId(id))).toEqual([`${REFERENCE}#1`, `${REFERENCE}#2`]);
    expect(ledger.said[0]).toEqual([REFERENCE, { revision: 1, failure: 'webhook: nobody listens there' }]);
  });
});

describe('a message that does not arrive', () => {
  it('is retried according to its age for three days, then given up', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    webhook.answer = async () => ({ why: 'it answered 500' });
    const startMs = clock.monotonicMs();
    notifier().start();
    ledger.sell('alice', orderOf('o1', [sold()]));
    await clock.advance(100 * HOUR);
    const ages = webhook.tries.map(({ atMs }) => atMs - startMs);
    const steps = [
      0,
      5 * SECOND,
      5 * MINUTE,
      0.6 * HOUR,
      2.6 * HOUR,
      7.6 * HOUR,
      17.6 * HOUR,
      31.6 * HOUR,
      51.6 * HOUR,
      75.6 * HOUR,
    ];
    expect(ages).toHaveLength(steps.length);
    for (const [at, step] of steps.entries()) {
      expect(ages[at]).toBeGreaterThanOrEqual(0.95 * step);
      expect(ages[at]).toBeLessThan(1.15 * step + 2 * MINUTE);
    }
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1, failure: 'webhook: it answered 500' }]]);
  });

  it('waits at most the configured maximum backoff, unless its receiver asks for longer', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    const failures: Failure[] = [
      { why: 'nobody listens there' },
      { why: 'it answered 429', pauseMs: 9 * SECOND },
    ];
    webhook.answer = async () => failures.shift();
    notifier(2 * SECOND).start();
    ledger.sell('alice', orderOf('o1', [sold(clock.wallMs() - 6 * SECOND)]));
    await clock.advance(MINUTE);
    const [first = 0, ...later] = webhook.tries.map(({ atMs }) => atMs);
    expect(later.map((atMs) => atMs - first)).toEqual([2 * SECOND, 11 * SECOND]);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1 }]]);
  });

  it('is given up after three days with shorter pauses too', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    webhook.answer = async () => ({ why: 'it answered 500' });
    notifier(HOUR).start();
    ledger.sell('alice', orderOf('o1', [sold()]));
    await clock.advance(75 * HOUR);
    expect([webhook.tries.length > 70, ledger.said]).toEqual([true, []]);
    await clock.advance(2 * HOUR);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1, failure: 'webhook: it answered 500' }]]);
  });

  it('counts its age from the delivery of the previous message, which had blocked it', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    const failures = new Map([
      [1, 2],
      [2, 1],
    ]);
    webhook.answer = async ({ revision }) => {
      const left = failures.get(revision) ?? 0;
      failures.set(revision, left - 1);
      return left > 0 ? { why: 'it answered 503' } : undefined;
    };
    notifier().start();
    ledger.sell('alice', orderOf('o1', [sold(), { kind: 'refunded', atMs: clock.wallMs() }]));
    await clock.advance(8 * MINUTE);
    expect(ledger.said.map(([, { revision }]) => revision)).toEqual([1, 2]);
  });

  it('is tried once by a new process, which then continues the schedule at the right step', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    webhook.answer = async () => ({ why: 'it answered 500' });
    const first = notifier();
    first.start();
    ledger.sell('alice', orderOf('o1', [sold()]));
    await clock.advance(10 * HOUR);
    await clock.run(first.stop());
    const before = webhook.tries.length;
    const startMs = clock.monotonicMs();
    notifier().start();
    await clock.advance(10 * HOUR);
    const later = webhook.tries.slice(before).map(({ atMs }) => (atMs - startMs) / HOUR);
    expect(later).toHaveLength(2);
    expect(later[0]).toBe(0);
    expect(later[1]).toBeGreaterThan(7.5);
  });

  it('is not given up at its first failure, however old, because of outages and clock skew', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    webhook.answer = async () => (webhook.tries.length < 3 ? { why: 'it answered 503' } : undefined);
    ledger.sell('alice', orderOf('o1', [sold(clock.wallMs() - 200 * HOUR)]));
    notifier().start();
    await clock.advance(HOUR);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1 }]]);
  });

  it('is retried equally often if the local clock is behind the time of the order', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    webhook.answer = async () => ({ why: 'it answered 500' });
    ledger.sell('alice', orderOf('o1', [sold(clock.wallMs() + 5 * HOUR)]));
    notifier().start();
    await clock.advance(HOUR);
    expect(webhook.tries).toHaveLength(4);
  });

  it('is given up immediately after a permanent failure', async () => {
    const { clock, ledger, mail, contacts, notifier, sold } = world();
    contacts.set('carol', { email: 'carol@alice.example', language: 'en' });
    mail.answer = async () => ({ why: '550 no such mailbox', final: true });
    notifier().start();
    ledger.sell('carol', orderOf('o1', [sold()]));
    await clock.advance(0);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1, failure: 'e-mail: 550 no such mailbox' }]]);
  });

  it('is sent immediately when its buyer sets a new receiver', async () => {
    const { clock, ledger, webhook, contacts, notifier, sold } = world();
    webhook.answer = async () =>
      contacts.get('alice')?.webhook === ALICE.webhook ? { why: 'away' } : undefined;
    notifier().start();
    ledger.sell('alice', orderOf('o1', [sold()]));
    await clock.advance(HOUR);
    expect(ledger.said).toEqual([]);
    contacts.set('alice', { webhook: 'https://new.example/', language: 'en' });
    await clock.advance(MINUTE);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1 }]]);
  });

  it('does not block others, whether its receiver hangs or it cannot be built', async () => {
    const { clock, ledger, webhook, contacts, notifier, sold } = world();
    contacts.set('dead', { webhook: 'https://dead.example/', language: 'en' });
    webhook.answer = async ({ buyer, order }) => {
      if (buyer === 'dead') await new Promise<void>((resolve) => clock.after(15 * SECOND, resolve));
      if (order.orderId === 'poison') throw new RangeError('Invalid time zone specified');
      return buyer === 'dead' ? { why: 'it did not answer within 15 s' } : undefined;
    };
    notifier().start();
    for (let at = 0; at < 2_000; at += 1) ledger.sell('dead', orderOf(`d${at}`, [sold()]));
    ledger.sell('alice', orderOf('poison', [sold()]));
    ledger.sell('alice', orderOf('o1', [sold()]));
    await clock.advance(0);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1 }]]);
  });
});

describe('a receiver that asks for a pause', () => {
  it('gets no message of any order until it ends, and other addresses on its server wait only a minute', async () => {
    const { clock, ledger, webhook, contacts, notifier, sold } = world();
    contacts.set('bob', { webhook: `${ALICE.webhook}bob`, language: 'en' });
    const failures: Failure[] = [{ why: 'it answered 429', pauseMs: HOUR }];
    webhook.answer = async () => failures.shift();
    notifier().start();
    for (const [at, buyer] of ['alice', 'alice', 'alice', 'bob'].entries()) {
      ledger.sell(buyer, orderOf(`o${at}`, [sold()]));
      await clock.advance(SECOND);
    }
    expect(webhook.tries).toHaveLength(1);
    await clock.advance(55 * MINUTE);
    expect(ledger.said.map(([reference]) => reference.slice(-2))).toEqual(['o3']);
    await clock.advance(7 * MINUTE);
    expect([webhook.tries.length, ledger.said.length]).toEqual([5, 4]);
  });

  it('again and again has all its messages given up in the end', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    webhook.answer = async () => ({ why: 'it answered 429', pauseMs: 24 * HOUR });
    notifier().start();
    for (let at = 0; at < 8; at += 1) {
      ledger.sell('alice', orderOf(`o${at}`, [sold()]));
      await clock.advance(SECOND);
    }
    await clock.advance(100 * HOUR);
    expect(ledger.said).toHaveLength(8);
  });
});

describe('an e-mail that failed', () => {
  it('is sent to a corrected address without the backoff of the old one', async () => {
    const { clock, ledger, mail, contacts, notifier, sold } = world();
    contacts.set('carol', { email: 'carl@a.example', language: 'en' });
    mail.answer = async () => ({ why: '550 unknown user' });
    notifier().start();
    ledger.sell('carol', orderOf('o1', [sold()]));
    await clock.advance(HOUR);
    contacts.set('carol', { email: 'carol@a.example', language: 'en' });
    mail.answer = async () => undefined;
    await clock.advance(MINUTE);
    expect(ledger.said).toEqual([[REFERENCE, { revision: 1 }]]);
  });

  it('is named in the stored failure even if the reason of the webhook is long', async () => {
    const { clock, ledger, mail, webhook, notifier, sold } = world();
    webhook.answer = async () => ({ why: 'x'.repeat(300), final: true });
    mail.answer = async () => ({ why: '550 5.1.1', final: true });
    notifier().start();
    ledger.sell('both', orderOf('o1', [sold()]));
    await clock.advance(0);
    expect(ledger.said[0]?.[1].failure).toBe(`webhook: ${'x'.repeat(90)}; e-mail: 550 5.1.1`);
  });
});

describe('a process that exits', () => {
  it('between sending and recording leaves the message to the next, which resends it with the same id', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    ledger.beforeTold = () => new Promise(() => {}); // killed here
    notifier().start();
    ledger.sell('alice', orderOf('o1', [sold()]));
    await clock.advance(SECOND);
    ledger.beforeTold = async () => {};
    const next = notifier();
    next.start();
    ledger.sell('alice', orderOf('o2', [sold()]));
    await clock.advance(SECOND);
    expect(next.metrics()).toContainEqual(
      expect.objectContaining({ name: 'railkv_messages_maybe_repeated_total', value: 1 }),
    );
    const ids = webhook.tries.map(({ id }) => id).filter((id) => id.startsWith(REFERENCE));
    expect([ids.length, new Set(ids).size]).toEqual([2, 1]);
    expect(ledger.said).toContainEqual([REFERENCE, { revision: 1 }]);
  });

  it('does not cause messages that were never sent or never delivered to count as repeats', async () => {
    const { clock, ledger, contacts, mail, webhook, notifier, sold } = world();
    const repeated = (of: Notifier) =>
      of.metrics().find(({ name }) => name === 'railkv_messages_maybe_repeated_total')?.value;
    for (let at = 0; at < 10; at += 1) ledger.sell('alice', orderOf(`o${at}`, [sold()]));
    await clock.advance(HOUR);
    const first = notifier();
    first.start();
    await clock.advance(SECOND);
    expect([repeated(first), webhook.tries.length]).toEqual([0, 10]);
    contacts.set('carol', { email: 'carol@alice.example', language: 'en' });
    mail.answer = async () => ({ why: 'it is full' });
    ledger.sell('carol', orderOf('o10', [sold()]));
    await clock.advance(SECOND);
    const second = notifier();
    second.start();
    await clock.advance(MINUTE);
    expect([repeated(second), mail.tries.length > 1]).toEqual([0, true]);
  });

  it('does not itself resend a message whose delivery the store failed to record', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    let heard = false;
    ledger.beforeTold = async () => {
      if (!heard) throw new Error('no leader');
    };
    notifier().start();
    ledger.sell('alice', orderOf('o1', [sold()]));
    await clock.advance(SECOND);
    heard = true;
    await clock.advance(2 * MINUTE);
    expect([webhook.tries.length, ledger.said.length]).toEqual([1, 1]);
  });

  it('does not wait for a backoff to end', async () => {
    const { clock, ledger, webhook, notifier, sold } = world();
    webhook.answer = async () => ({ why: 'it answered 500' });
    const first = notifier();
    first.start();
    ledger.sell('alice', orderOf('o1', [sold()]));
    await clock.advance(SECOND);
    await clock.run(first.stop());
    expect(clock.monotonicMs()).toBe(SECOND);
  });
});
