/** Test helpers that run both sides of a relay in one thread. */
import { EventEmitter } from 'node:events';
import { WorkScheduler } from '../../edge/admission/work-scheduler.js';
import { testEnv } from '../../edge/grpc/testing.js';
import { silentLogger } from '../../env/env.js';
import { DEFAULT_LIMITS } from '../config/limits.js';
import type { Services } from '../node-api.js';
import { Mailbox } from './mailbox.js';
import { methodsOf } from './methods.js';
import { Relay } from './relay.js';
import { serveRelayedCalls } from './relayed-calls.js';

export function mailboxes(): [Mailbox, Mailbox] {
  const between = new EventEmitter();
  const end = (own: string, other: string): Mailbox =>
    new Mailbox({
      postMessage(batch) {
        const copy = structuredClone(batch);
        setImmediate(() => between.emit(other, copy));
      },
      on: (_, take) => between.on(own, take),
    });
  return [end('here', 'there'), end('there', 'here')];
}

export function relayTo(services: Services): Relay {
  const [listener, node] = mailboxes();
  const scheduler = new WorkScheduler(testEnv.clock, DEFAULT_LIMITS);
  serveRelayedCalls(
    node,
    methodsOf(services, () => {}, scheduler),
    silentLogger,
    scheduler,
  );
  return new Relay(listener);
}
