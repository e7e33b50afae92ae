/**
 * Runs the fake of Stripe or Alipay as a process, in the place of the sandbox bank. It keeps its state in a folder, so that it can be
 * killed. The demonstration starts it with its instructions as one JSON argument.
 */
import { createPrivateKey, createPublicKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeEnv } from '../../../src/client/grpc/node-env.js';
import { onParentGone } from '../../../src/ops/local-cluster/parent-pipe.js';
import { httpSend } from '../../../src/railway/services/http/http-client.js';
import { FakeAlipay } from '../../../src/railway/services/payments/testing/fakes/fake-alipay.js';
import type { InjectedFault } from '../../../src/railway/services/payments/testing/fakes/fake-provider.js';
import { FakeStripe } from '../../../src/railway/services/payments/testing/fakes/fake-stripe.js';
import type { FakeSetup } from './provider-setup.js';

const { provider, directory, port, webhooks, trouble } = JSON.parse(process.argv[2]!) as FakeSetup;

/** One operation of the services takes about three calls, so a call fails a third as often as at the sandbox bank. */
function fault(): InjectedFault | undefined {
  if (Math.random() * 300 >= trouble) return undefined;
  const kind = Math.random();
  if (kind < 0.03) return 429;
  return kind < 0.5 ? 503 : 'lost';
}

const options = { clock: nodeEnv().clock, send: httpSend, directory, fault };
const read = (name: string): Buffer => readFileSync(join(directory, name));
const fake =
  provider === 'stripe'
    ? new FakeStripe(options, webhooks)
    : new FakeAlipay(options, createPrivateKey(read('alipay.key')), createPublicKey(read('app.pub')));
await fake.listen(port);
onParentGone(() => process.exit());
