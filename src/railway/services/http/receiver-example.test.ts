import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline/promises';
import { expect, it } from 'vitest';
import { nodeEnv } from '../../../client/grpc/node-env.js';
import type { Contact } from '../contacts.js';
import { messagesOf } from '../notifications/message.js';
import { orderOf } from '../notifications/testing/fake-ledger.js';
import { WebhookChannel } from '../notifications/webhook-channel.js';
import { WebhookAddresses } from '../webhook-addresses.js';
import { webhookSend } from './webhook-client.js';

it('the receiver in the manual accepts only correctly signed webhooks', async () => {
  const manual = readFileSync(new URL('../../../../docs/notifications.md', import.meta.url), 'utf8');
  const [, code = ''] = /```js\n(.*?)```/s.exec(manual) ?? [];
  const program = `${code.replace('listen(8080)', "listen(0, '127.0.0.1', () => console.log(server.address().port))")}`;
  const secret = `whsec_${Buffer.alloc(24, 1).toString('base64')}`;
  const receiver = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    env: { ...process.env, WEBHOOK_SECRET: secret },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    const lines = createInterface(receiver.stdout)[Symbol.asyncIterator]();
    const port = (await lines.next()).value;
    const send = webhookSend(new WebhookAddresses(['127.0.0.0/8']));
    const way = new WebhookChannel(send, { webhookGone: async () => {} }, nodeEnv().clock, 'main');
    const contact: Contact = { webhook: `http://127.0.0.1:${port}/`, secret, language: 'en' };
    const [message] = messagesOf(orderOf('o1', [{ kind: 'sold', atMs: 0 }]), 'alice');
    if (message === undefined) throw new Error('the order has no message');
    expect(await way.send(message, contact)).toBeUndefined();
    expect((await lines.next()).value).toBe(`${message.id} railkv.order.sold ${message.order.reference}`);
    const forged = { ...contact, secret: `whsec_${Buffer.alloc(24, 2).toString('base64')}` };
    expect(await way.send(message, forged)).toEqual({ why: 'it answered 401' });
  } finally {
    receiver.kill();
  }
});
