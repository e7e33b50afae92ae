/** Loads the SDKs of the configured payment providers, which are optional dependencies, and constructs their adapters. */
import { describe } from '../../../env/describe.js';
import type { Clock } from '../../../env/env.js';
import { UsageError } from '../../../text/usage-error.js';
import { type AlipayOptions, AlipayProvider } from '../payments/alipay/alipay-provider.js';
import type { PaymentProvider } from '../payments/provider.js';
import { type StripeOptions, StripeProvider } from '../payments/stripe/stripe-provider.js';

export interface ProviderSettings {
  readonly stripe?: StripeOptions | undefined;
  readonly alipay?: AlipayOptions | undefined;
}

/** @throws UsageError if a provider's SDK is not installed. */
export async function makeProviders(
  { stripe, alipay }: ProviderSettings,
  clock: Clock,
): Promise<PaymentProvider[]> {
  const providers: PaymentProvider[] = [];
  if (stripe !== undefined) {
    const sdk = await import('stripe').catch(explainMissing('stripe', 'stripe@23'));
    providers.push(new StripeProvider(sdk.default, stripe, clock));
  }
  if (alipay !== undefined) {
    const sdk = await import('alipay-sdk').catch(explainMissing('alipay', 'alipay-sdk@4'));
    providers.push(new AlipayProvider(sdk.AlipaySdk, alipay, clock));
  }
  return providers;
}

const explainMissing =
  (provider: string, install: string) =>
  (error: unknown): never => {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ERR_MODULE_NOT_FOUND';
    throw new UsageError(
      `services.payments.${provider} needs the provider's SDK, which ${isMissing ? 'is not installed' : `cannot be loaded: ${describe(error)}`}`,
      `install it beside railkv: npm install ${install} (add --global if railkv is installed globally)`,
    );
  };
