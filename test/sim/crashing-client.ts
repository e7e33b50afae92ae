/** SDK clients that a test can crash. Closing a client is not a crash, because it releases the client's locks. */

import type { RailkvClient } from '../../src/client/index.js';
import { connectOver } from './connect-over.js';

const transports = new WeakMap<RailkvClient, { close(): Promise<void> }>();

export const connectCrashable: typeof connectOver = async (transport, ...more) => {
  const client = await connectOver(transport, ...more);
  transports.set(client, transport);
  return client;
};

/** Ends a client without letting it send anything more. */
export async function crash(client: RailkvClient): Promise<void> {
  const transport = transports.get(client);
  if (transport === undefined) throw new Error('the client was not made by connectCrashable');
  await transport.close();
  await client.close();
}
