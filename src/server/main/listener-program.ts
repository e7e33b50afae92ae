/**
 * The entry point of the client listener's thread, which handles TLS, HTTP/2, authentication and admission control. It runs apart
 * from the node's thread so that it can reject excess calls promptly while that thread is busy applying sales. listener-thread.ts
 * starts it.
 */

import { parentPort, workerData } from 'node:worker_threads';
import { Admission } from '../../edge/admission/admission.js';
import type { ClientSecurity } from '../../edge/grpc/call-listener.js';
import { ListenError } from '../../edge/grpc/listener.js';
import { rateLimitRefusals } from '../../edge/identity/audit-rate-limit.js';
import { PeerTime } from '../../edge/identity/peer-time.js';
import type { Env, Logger } from '../../env/env.js';
import { fail } from '../../env/invariant.js';
import { ClientServer } from '../grpc/client-server.js';
import { CallMetrics } from '../http/call-metrics.js';
import { withBackpressure } from '../relay/backpressure.js';
import { Mailbox } from '../relay/mailbox.js';
import { Relay } from '../relay/relay.js';
import { auditTexts } from './audit-texts.js';
import { clientSecurity } from './client-security.js';
import type {
  FromListener,
  ListenerReport,
  ListenerSetup,
  LogLevel,
  ToListener,
} from './listener-messages.js';
import { observeLoad } from './overload.js';
import { cryptoRandom, realClock } from './real-env.js';
import { hostScratchListener } from './scratch-listener.js';
import { raisePriority } from './thread-priority.js';

const { clusterId, clusterName, nodeId, limits, credentials, taken, scratch } = workerData as ListenerSetup;
const mailbox = new Mailbox(
  withBackpressure(parentPort ?? fail('the client listener must run as a worker thread of a node'), taken),
);
const write = mailbox.writer<FromListener>();

function logger(own: object): Logger {
  const at = (level: LogLevel) => (fields: object, message: string) =>
    write('log', level, { ...own, ...fields }, message);
  const child = (more: object): Logger => logger({ ...own, ...more });
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
}

const env: Omit<Env, 'fatal'> = { clock: realClock, random: cryptoRandom(), log: logger({}) };
const peerTime = new PeerTime(env.clock);

/** Builds the listener's security from credentials that the node's thread sends whenever the files change. */
function securityOf(first: NonNullable<ListenerSetup['credentials']>): ClientSecurity {
  const listeners: (() => void)[] = [];
  const client = { current: first.tls, onChange: (listener: () => void) => listeners.push(listener) };
  let { tokenKeys, withdrawals } = first;
  mailbox.read<Pick<ToListener, 'tls' | 'tokenKeys' | 'withdrawals'>>({
    tls(material) {
      client.current = material;
      for (const listener of listeners) listener();
    },
    tokenKeys(keys) {
      tokenKeys = keys;
    },
    withdrawals(list) {
      withdrawals = list;
    },
  });
  return clientSecurity(
    { client, tokenKeys: () => tokenKeys, withdrawals: () => withdrawals },
    clusterName,
    env,
    peerTime,
  );
}

const calls = new CallMetrics();
let refusedCommands = 0;
let isPaid = true;
const admission = new Admission({
  limits,
  nowMs: env.clock.monotonicMs,
  random: () => env.random.next(),
  observer: observeLoad(env.clock, (...load) => write('load', ...load)),
});
const server = new ClientServer({
  env,
  clusterId,
  relay: new Relay(mailbox),
  admission,
  limits,
  ended: (path, reason, elapsedMs) => calls.ended(path, reason, elapsedMs),
  refused: (commands) => {
    refusedCommands += commands;
  },
  audit: rateLimitRefusals(
    env,
    auditTexts(env.clock, nodeId, (text, isOrder) => write('audit', text, isOrder)),
  ),
  isPaid: () => isPaid,
  security: credentials && securityOf(credentials),
});

async function report(): Promise<ListenerReport> {
  const { inFlight, limit } = admission.stats();
  const { connections, rejectedConnections, streams } = server.stats();
  const stats = {
    inFlight,
    inFlightLimit: limit,
    clientConnections: connections,
    clientConnectionsRefused: rejectedConnections,
    commandStreams: streams,
  };
  const counted = { stats, refusedCommands };
  refusedCommands = 0;
  return { ...counted, calls: await calls.text() };
}

async function listen(address: string): Promise<void> {
  try {
    write('listening', await server.start(address));
    env.log.debug({ raised: raisePriority() }, 'tried to raise the priority of the client listener');
  } catch (error) {
    if (!(error instanceof ListenError)) throw error;
    write('cannotListen', error.code, error.message);
  }
}

mailbox.read<Omit<ToListener, 'tls' | 'tokenKeys' | 'withdrawals'>>({
  listen: (address) => void listen(address),
  serving: (isServing, isCutOff) => server.setServing(isServing, isCutOff),
  cluster(peersWallMs, mayBePaid) {
    peerTime.report(peersWallMs);
    isPaid = mayBePaid;
  },
  report: () => void report().then((result) => write('reported', result)),
  drain: () => void server.stop().then(() => write('drained')),
  // Wait one turn of the event loop, because calls that the node has just ended send their audit lines during this turn.
  finish: () => setImmediate(() => write('finished')),
});
scratch.on('message', hostScratchListener);
write('loaded');
