/**
 * The client listener of a scratch node, on which a sale is rehearsed (`launch/warm-up/`). A node hosts it in its real listener's
 * thread, because each thread compiles its own code. It shares no admission limit, metric or log with the real listener.
 */

import { once } from 'node:events';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { Admission } from '../../edge/admission/admission.js';
import { NO_WITHDRAWALS } from '../../edge/identity/withdrawals.js';
import { describe } from '../../env/describe.js';
import { silentLogger } from '../../env/env.js';
import type { TlsMaterial } from '../../env/tls-files.js';
import { ClientServer } from '../grpc/client-server.js';
import { CallMetrics } from '../http/call-metrics.js';
import { nothingTaken, takenInTurns } from '../relay/backpressure.js';
import { Mailbox } from '../relay/mailbox.js';
import { Relay } from '../relay/relay.js';
import { clientSecurity } from './client-security.js';
import type { FromListener, ListenerSetup } from './listener-messages.js';
import { cryptoRandom, realClock } from './real-env.js';

export interface ScratchListenerSetup extends Pick<ListenerSetup, 'clusterId' | 'clusterName' | 'limits'> {
  readonly tls: TlsMaterial;
  /** Carries the calls to the scratch node. The listener stops when it closes. */
  readonly port: MessagePort;
}

/** Calls `hostScratchListener` in some thread. */
export type ListenerHost = (setup: ScratchListenerSetup) => void;

export interface ScratchListener {
  readonly address: string;
  readonly mailbox: Mailbox;
  close(): void;
}

/** Starts a listener on a free loopback port. Call it in the scratch node's thread. */
export function openScratchListener(
  host: ListenerHost,
  setup: Omit<ScratchListenerSetup, 'port'>,
): Promise<ScratchListener> {
  const { port1, port2 } = new MessageChannel();
  const mailbox = new Mailbox(takenInTurns(port1, nothingTaken()));
  const close = (): void => port1.close();
  return new Promise((resolve, reject) => {
    mailbox.read<Pick<FromListener, 'listening' | 'cannotListen'>>({
      listening: (address) => resolve({ address, mailbox, close }),
      cannotListen(_, message) {
        close();
        reject(new Error(message));
      },
    });
    host({ ...setup, port: port2 });
  });
}

/** Runs a listener in this thread. It never throws, because an error would end the real listener too. */
export const hostScratchListener: ListenerHost = (setup) => {
  const mailbox = new Mailbox(setup.port);
  serve(setup, mailbox).catch((error: unknown) =>
    mailbox.writer<FromListener>()('cannotListen', 'CANNOT_LISTEN', describe(error)),
  );
};

async function serve(setup: ScratchListenerSetup, mailbox: Mailbox): Promise<void> {
  const { clusterId, clusterName, limits, tls, port } = setup;
  const env = { clock: realClock, random: cryptoRandom(), log: silentLogger };
  const calls = new CallMetrics();
  const credentials = {
    client: { current: tls, onChange() {} },
    tokenKeys: () => [],
    withdrawals: () => NO_WITHDRAWALS,
  };
  const server = new ClientServer({
    env,
    clusterId,
    relay: new Relay(mailbox),
    admission: new Admission({ limits, nowMs: env.clock.monotonicMs, random: () => env.random.next() }),
    limits,
    ended: (path, reason, elapsedMs) => calls.ended(path, reason, elapsedMs),
    refused() {},
    audit() {},
    reflection: false,
    security: clientSecurity(credentials, clusterName, env),
  });
  const closed = once(port, 'close');
  try {
    mailbox.writer<FromListener>()('listening', await server.start('127.0.0.1:0'));
    server.setServing(true);
    await closed;
  } finally {
    await server.stop();
  }
}
