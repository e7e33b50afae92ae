/** Test helpers that run both sides of a relay in one thread. */
import { EventEmitter } from 'node:events';
import { silentLogger } from '../../env/env.js';
import type { Services } from '../node-api.js';
import { Mailbox } from './mailbox.js';
import { methodsOf } from './methods.js';
import { Relay } from './relay.js';
import { serveRelayedCalls } from './relayed-calls.js';

export function mailboxes(): [Mailbox, Mailbox] {
  const between = new EventEmitter();
  const end = (own: string, other: string): Mailbox =>
    new Mailbox({
      postMessage(parcel) {
        const copy = structuredClone(parcel);
        setImmediate(() => between.emit(other, copy));
      },
      on: (_, take) => between.on(own, take),
    });
  return [end('here', 'there'), end('there', 'here')];
}

export function relayTo(services: Services): Relay {
  const [listener, node] = mailboxes();
  serveRelayedCalls(
    node,
    methodsOf(services, () => {}),
    silentLogger,
  );
  return new Relay(listener);
}
