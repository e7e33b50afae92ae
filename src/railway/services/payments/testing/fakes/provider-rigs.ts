/**
 * Connects each provider's adapter to a stand-in for the provider, behind one interface, so that the same tests run against all. The
 * adapters have no default address, and a rig gives them the loopback address of its own fake, so no test can reach a real provider.
 */
import { createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { AlipaySdk } from 'alipay-sdk';
import Stripe from 'stripe';
import type { Clock } from '../../../../../env/env.js';
import { httpSend } from '../../../http/http-client.js';
import type { HttpResponse, HttpSend } from '../../../http-exchange.js';
import { type AlipayOptions, AlipayProvider } from '../../alipay/alipay-provider.js';
import type { PaymentProvider, ProviderPayment, ProviderWebhook } from '../../provider.js';
import { readLedger } from '../../sandbox/ledger-lines.js';
import { SandboxProvider } from '../../sandbox/sandbox-provider.js';
import { type StripeOptions, StripeProvider } from '../../stripe/stripe-provider.js';
import { BankInMemory, SECRET } from '../bank-in-memory.js';
import { ALIPAY_APP_ID, FakeAlipay } from './fake-alipay.js';
import type { FakeProvider } from './fake-provider.js';
import { FakeStripe, STRIPE_SECRETS } from './fake-stripe.js';

export interface Rig {
  readonly provider: PaymentProvider;
  /** The webhooks that the provider has sent. */
  readonly webhooks: readonly ProviderWebhook[];
  /** Pays on a payment's page as a browser does, with one of the sandbox bank's test cards. */
  pay(payment: { readonly url: string }, card?: string): Promise<HttpResponse>;
  /** Makes the delayed effects of a payment's test card happen `ms` earlier. */
  forward(ms: number, payment: string): Promise<unknown>;
  /** The provider's own records, which do not pass through the adapter. */
  accounts(): readonly Omit<ProviderPayment, 'url'>[];
  close(): void;
}

export interface FakeRig<Fake, Options> extends Rig {
  readonly fake: Fake;
  /** Returns another adapter for the same fake. */
  providerWith(changes: Partial<Omit<Options, 'address'>>): PaymentProvider;
}

const returnUrl = 'http://shop.invalid/orders/{reference}';
const callsPerSecond = Number.POSITIVE_INFINITY;

/** Returns a receiver of webhooks that records them and responds with `reply`. */
function recorder(reply: string): { readonly webhooks: ProviderWebhook[]; readonly send: HttpSend } {
  const webhooks: ProviderWebhook[] = [];
  const send: HttpSend = async ({ headers, body }) => {
    webhooks.push({ headers, body: Buffer.from(body) });
    return { status: 200, headers: {}, body: reply };
  };
  return { webhooks, send };
}

const payWith =
  (send: HttpSend): Rig['pay'] =>
  ({ url }, card = 'good') =>
    send({ method: 'POST', url, headers: {}, body: `card=${card}` });

async function rigOf<Fake extends FakeProvider, Options>(
  fake: Fake,
  webhooks: readonly ProviderWebhook[],
  providerWith: FakeRig<Fake, Options>['providerWith'],
): Promise<FakeRig<Fake, Options>> {
  const close = await fake.listen();
  return {
    fake,
    provider: providerWith({}),
    providerWith,
    webhooks,
    pay: payWith(httpSend),
    forward: async (ms, payment) => fake.forward(ms, payment),
    accounts: () => [...fake.accounts.rows.values()],
    close,
  };
}

export async function sandboxRig(clock: Clock): Promise<Rig> {
  const { webhooks, send } = recorder('ok\n');
  const bank = new BankInMemory(clock, send);
  const call: HttpSend = (request) => bank.call(request);
  const options = {
    address: 'http://bank',
    secret: SECRET,
    notify: ['http://shop/webhooks/sandbox'],
    returnUrl,
  };
  return {
    provider: new SandboxProvider(options, call, clock),
    webhooks,
    pay: payWith(call),
    forward: (ms) => bank.bank.forward(ms),
    accounts: () => [...readLedger(Buffer.from(bank.ledger)).book.accounts.values()],
    close: () => bank.bank.stop(),
  };
}

export function stripeRig(clock: Clock): Promise<FakeRig<FakeStripe, StripeOptions>> {
  const { webhooks, send } = recorder('ok\n');
  const fake = new FakeStripe({ clock, send }, ['http://shop.invalid/webhooks/stripe']);
  const options = { ...STRIPE_SECRETS, returnUrl, methods: ['card'], callsPerSecond };
  return rigOf(
    fake,
    webhooks,
    (changes) => new StripeProvider(Stripe, { ...options, ...changes, address: fake.address }, clock),
  );
}

/** The keys are short and generated once, because RSA would otherwise take most of the tests' time. */
const newKey = (): KeyObject => generateKeyPairSync('rsa', { modulusLength: 1_024 }).privateKey;
const [appKey, alipayKey] = [newKey(), newKey()];

export function alipayRig(clock: Clock): Promise<FakeRig<FakeAlipay, AlipayOptions>> {
  const { webhooks, send } = recorder('success');
  const fake = new FakeAlipay({ clock, send }, alipayKey, createPublicKey(appKey));
  const keys = { appId: ALIPAY_APP_ID, privateKey: appKey, alipayPublicKey: createPublicKey(alipayKey) };
  const options = { ...keys, notifyUrl: 'http://shop.invalid/webhooks/alipay', returnUrl, callsPerSecond };
  return rigOf(
    fake,
    webhooks,
    (changes) => new AlipayProvider(AlipaySdk, { ...options, ...changes, address: fake.address }, clock),
  );
}

export const RIGS: readonly (readonly [name: string, open: (clock: Clock) => Promise<Rig>])[] = [
  ['sandbox', sandboxRig],
  ['stripe', stripeRig],
  ['alipay', alipayRig],
];
