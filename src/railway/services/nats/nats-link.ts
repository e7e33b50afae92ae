/**
 * Connects to a NATS server and opens the cluster's JetStream stream of order events and its notification consumer. Both are
 * created if they are missing, because a server may have lost them. An operator may change their limits, and those changes are
 * left alone. A new stream is fitted to the limits of the server and the account.
 */
import { unescape as percentDecoded } from 'node:querystring';
import {
  AckPolicy,
  type Consumer,
  type ConsumerConfig,
  DeliverPolicy,
  DiscardPolicy,
  JetStreamApiCodes,
  JetStreamApiError,
  type JetStreamClient,
  type JetStreamManager,
  jetstreamManager,
  RetentionPolicy,
  StorageType,
  type StreamConfig,
} from '@nats-io/jetstream';
import {
  type ConnectionOptions,
  connect,
  headers,
  millis,
  type NatsConnection,
  nanos,
} from '@nats-io/transport-node';
import { EVENT_KEPT_MS } from '../../../rules/retention.js';
import { DELIVERIES_MAX, DUPLICATE_WINDOW_MS } from '../notifications/event-queue.js';
import { QueueRefused, refusalOf, watchPermissions } from './nats-refusals.js';

/** The name of the durable consumer that all service processes of the cluster share. */
const CONSUMER = 'notifications';
/** The ack wait: an event is redelivered if its consumer neither acknowledges it nor reports progress for this long. */
export const ACK_WAIT_MS = 30_000;
/** Unacknowledged events are unlimited, so that events for unreachable buyers cannot block the others. */
const NO_LIMIT = -1;

const KEPT_BYTES = 2 ** 30;
/** A smaller stream would drop events before the buyers of a busy sale are notified. */
const KEPT_BYTES_MIN = 2 ** 24;
const FETCH_EVENTS_MAX = 500;
const FETCH_MS = 30_000;

/** JetStream's error codes for a stream that exceeds the resources of the account, the cluster, the server or a single stream. */
const TOO_LARGE: readonly number[] = [10_002, 10_005, 10_023, 10_047, 10_122];
const INVALID_CONFIG = 10_052;

const ANSWER_MS = 5_000;
const PING_MS = 10_000;

export interface NatsAddress {
  /** `nats://NAME:PASSWORD@HOST:PORT`, or several such URLs separated by commas. */
  readonly address: string;
  /** The password of the user that `address` names, or a token if it names none. */
  readonly password?: string | undefined;
  /** Each cluster has its own stream, so that a cluster restored from a snapshot cannot publish events as the original. */
  readonly clusterId: string;
}

export interface NatsLink {
  readonly connection: NatsConnection;
  readonly stream: JetStreamClient;
  readonly consumer: Consumer;
  /** The largest and longest fetch that the consumer allows. */
  readonly fetchLimits: { readonly events: number; readonly ms: number };
}

/**
 * Replaces dots, which separate subject tokens. Percent-encoding is no option, because nats-server 2.9 treats `%` in a stream
 * name as a format directive.
 */
const plainId = (clusterId: string): string => clusterId.replaceAll('.', '_');

/** The subject prefix of a cluster's events. The line and the event kind follow it. */
export const subjectOf = (clusterId: string): string => `railkv.${plainId(clusterId)}`;

/** @throws QueueRefused for a permanent error. Any other error may be transient. */
export async function openNatsLink(address: NatsAddress): Promise<NatsLink> {
  const name = `railkv-${plainId(address.clusterId)}`;
  const subject = subjectOf(address.clusterId);
  let connection: NatsConnection | undefined;
  let denied = (): Error | undefined => undefined;
  try {
    connection = await connect(optionsOf(address));
    denied = watchPermissions(connection);
    const manager = await jetstreamManager(connection, { timeout: ANSWER_MS });
    const config = streamConfig(name, subject);
    checkStream(
      (await orMissing(manager.streams.info(name)))?.config ?? (await addStream(manager, config)),
      config,
    );
    const { max_batch: batch, max_expires: expires } = await consumerConfig(manager, name);
    await probePermissions(connection, name, subject);
    const stream = manager.jetstream();
    const consumer = await stream.consumers.get(name, CONSUMER);
    const violation = denied();
    if (violation !== undefined) throw violation;
    const fetchLimits = {
      events: Math.min(FETCH_EVENTS_MAX, batch || FETCH_EVENTS_MAX),
      ms: Math.min(FETCH_MS, expires ? millis(expires) : FETCH_MS),
    };
    return { connection, stream, consumer, fetchLimits };
  } catch (error) {
    await connection?.close();
    throw refusalOf(denied() ?? error, name, subject) ?? error;
  }
}

/** Automatic reconnection is off, because the caller opens a new link after a disconnect, which also checks the stream again. */
function optionsOf({ address, password }: NatsAddress): ConnectionOptions {
  const urls = address.split(',').map((each) => new URL(each));
  const [first] = urls;
  // Unlike decodeURIComponent, this function keeps a percent sign that begins no escape, as in `50%off`.
  const name = percentDecoded(first?.username ?? '');
  const secret = password ?? percentDecoded(first?.password ?? '');
  const token = name || secret;
  return {
    servers: urls.map(({ host }) => host),
    name: 'railkv services',
    reconnect: false,
    timeout: ANSWER_MS,
    pingInterval: PING_MS,
    ...(name !== '' && secret !== '' ? { user: name, pass: secret } : token !== '' && { token }),
    ...(first?.protocol === 'tls:' && { tls: {} }),
  };
}

/**
 * Publishes one test message to each kind of subject that the services need, so that a missing permission is found before a
 * notification depends on it. None of the messages has an effect: the event is marked for a different stream, the fetch request
 * has no reply subject, and the acknowledgement refers to no event. The server reports any permission violation before it
 * responds to the flush.
 */
async function probePermissions(connection: NatsConnection, stream: string, subject: string): Promise<void> {
  const expectsOtherStream = headers();
  expectsOtherStream.set('Nats-Expected-Stream', 'none');
  connection.publish(`${subject}.permissions.check`, '', { headers: expectsOtherStream });
  connection.publish(`$JS.API.CONSUMER.MSG.NEXT.${stream}.${CONSUMER}`);
  connection.publish(`$JS.ACK.${stream}.${CONSUMER}.check`);
  await connection.flush();
}

/** Creates the stream. If the server's limits reject it, retries with half the size or with the server's default duplicate window. */
async function addStream(
  manager: JetStreamManager,
  config: ReturnType<typeof streamConfig>,
): Promise<StreamConfig> {
  try {
    return (await manager.streams.add(config)).config;
  } catch (error) {
    if (!(error instanceof JetStreamApiError)) throw error;
    if (error.code === INVALID_CONFIG && config.duplicate_window > 0)
      return await addStream(manager, { ...config, duplicate_window: 0 });
    if (!TOO_LARGE.includes(error.code) || config.max_bytes <= KEPT_BYTES_MIN) throw error;
    return await addStream(manager, { ...config, max_bytes: config.max_bytes / 2 });
  }
}

const streamConfig = (name: string, subject: string) =>
  ({
    name,
    description: 'Order events, as CloudEvents in JSON',
    subjects: [`${subject}.*.*`],
    retention: RetentionPolicy.Limits,
    storage: StorageType.File,
    discard: DiscardPolicy.Old,
    max_age: nanos(EVENT_KEPT_MS),
    max_bytes: KEPT_BYTES,
    duplicate_window: nanos(DUPLICATE_WINDOW_MS),
  }) satisfies Partial<StreamConfig>;

/**
 * Checks that an existing stream is compatible. A duplicate window longer than DUPLICATE_WINDOW_MS is rejected, because the
 * stream would then drop events that are republished on purpose. An event is republished if the stream lost it, or to retry its
 * delivery.
 */
function checkStream(
  found: StreamConfig,
  { name, subjects, duplicate_window }: ReturnType<typeof streamConfig>,
) {
  const isOurs =
    found.subjects.join() === subjects.join() &&
    found.retention === RetentionPolicy.Limits &&
    found.duplicate_window <= duplicate_window;
  if (isOurs) return;
  const minutes = found.duplicate_window / nanos(60_000);
  throw new QueueRefused(
    `the NATS stream ${name} exists with an incompatible configuration: subjects ${found.subjects.join(', ')}, retention ${found.retention}, duplicate window ${minutes} min`,
    `remove it (nats stream rm ${name}); it is then recreated with subjects ${subjects.join()}, retention limits and a duplicate window of ${DUPLICATE_WINDOW_MS / 60_000} min`,
  );
}

/** Returns the consumer's configuration, into which the server copies its own limits on fetches. */
async function consumerConfig(manager: JetStreamManager, name: string): Promise<ConsumerConfig> {
  const { config } =
    (await orMissing(manager.consumers.info(name, CONSUMER))) ??
    (await manager.consumers.add(name, {
      durable_name: CONSUMER,
      deliver_policy: DeliverPolicy.All,
      ack_policy: AckPolicy.Explicit,
      ack_wait: nanos(ACK_WAIT_MS),
      max_deliver: DELIVERIES_MAX,
      max_ack_pending: NO_LIMIT,
    }));
  return config;
}

async function orMissing<T>(asked: Promise<T>): Promise<T | undefined> {
  try {
    return await asked;
  } catch (error) {
    const { StreamNotFound, ConsumerNotFound } = JetStreamApiCodes;
    const isMissing =
      error instanceof JetStreamApiError &&
      [StreamNotFound, ConsumerNotFound].some((code) => code === error.code);
    if (isMissing) return undefined;
    throw error;
  }
}
