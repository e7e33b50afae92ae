/** The notification service for a simulated cluster, and buyers who register their contacts. */
import { Contacts } from '../../../src/railway/services/contacts.js';
import { Notifications } from '../../../src/railway/services/notifications/notifications.js';
import { WebhookChannel } from '../../../src/railway/services/notifications/webhook-channel.js';
import { WebhookAddresses } from '../../../src/railway/services/webhook-addresses.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { ServiceProcesses } from './service-processes.js';
import { untilDone } from './until-done.js';
import { Webhooks, webhookOf } from './webhooks.js';

/** The fraction of buyers who register a contact. */
const REACHABLE = 0.9;

/** Resolves once the buyers' contacts are registered, which must happen before they buy. */
export async function startMessengers(
  world: World,
  random: SeededRandom,
  buyers: readonly string[],
): Promise<ServiceProcesses<Notifications>> {
  const client = await world.connect('contacts');
  const contacts = new Contacts(
    client.kv,
    { clock: { wallMs: () => world.wallMs }, random: random.fork() },
    new WebhookAddresses(),
  );
  for (const buyer of buyers)
    if (random.chance(REACHABLE))
      await untilDone(world, () => contacts.set(buyer, { webhook: webhookOf(buyer) }));
  const webhooks = new Webhooks(world, random.fork());
  const messengers = new ServiceProcesses(world, random.fork(), 'messenger', (process) => {
    const { railkv, env, clock } = process;
    const contactsOfIts = new Contacts(railkv.kv, env, new WebhookAddresses());
    const way = new WebhookChannel(process.calling(webhooks.post), contactsOfIts, clock, 'sim');
    return new Notifications({ railkv, contacts: contactsOfIts, channels: [way], env });
  });
  messengers.start();
  return messengers;
}
