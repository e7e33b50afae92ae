/**
 * A process that uses the services' clients to send one e-mail to each given mail server and one POST to each given webhook, and
 * prints the reason for each failure. It is a separate process because NODE_EXTRA_CA_CERTS is read only at startup.
 */
import { webhookSend } from '../../../src/railway/services/http/webhook-client.js';
import { MailClient } from '../../../src/railway/services/smtp/mail-client.js';
import { WebhookAddresses } from '../../../src/railway/services/webhook-addresses.js';

export interface Receivers {
  readonly mailServers: readonly string[];
  readonly webhooks: readonly string[];
}

const { mailServers, webhooks } = JSON.parse(process.argv[2]!) as Receivers;
const post = webhookSend(new WebhookAddresses(['127.0.0.0/8']));
const found: Record<string, string> = {};
for (const url of mailServers) {
  const client = new MailClient({ url, from: 'tickets@railway.example' });
  const failure = await client.send({ to: 'alice@a.example', subject: 'sold', text: 'sold\n', id: 'o1#1' });
  client.close();
  found[url] = failure?.why ?? 'arrived';
}
for (const url of webhooks)
  found[url] = await post({ method: 'POST', url, headers: {}, body: '{}' }).then(
    ({ status }) => (status === 204 ? 'arrived' : String(status)),
    (error: Error) => error.message,
  );
process.stdout.write(JSON.stringify(found), () => process.exit());
