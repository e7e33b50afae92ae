/**
 * Connects to a NATS server and opens the cluster's JetStream stream of order events and its notification consumer. Both are
 * created if they are missing, because a server may have lost them. An operator may change their limits, and those changes are
 * left alone.
 */
import {
  AckPolicy,
  type Consumer,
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
import { type ConnectionOptions, connect, errors, type NatsConnection, nanos } from '@nats-io/transport-node';
import { describe } from '../../env/describe.js';
import { DAY_MS } from '../../proto/dates.js';
import { DELIVERIES_MAX, DUPLICATE_WINDOW_MS } from '../notifications/event-queue.js';

/** The name of the durable consumer that all service processes of the cluster share. */
const CONSUMER = 'notifications';
/** The ack wait: an event is redelivered if its consumer neither acknowledges it nor reports progress for this long. */
export const ACK_WAIT_MS = 30_000;
/** Unacknowledged events are unlimited, so that events for unreachable buyers cannot block the others. */
const NO_LIMIT = -1;

const KEPT_MS = 7 * DAY_MS;
const KEPT_BYTES = 2 ** 30;

const ANSWER_MS = 5_000;
const PING_MS = 10_000;

/** A permanent error from the NATS server, which retrying will not fix. `next` is the step that the operator should take. */
export class QueueRefused extends Error {
  override readonly name = 'QueueRefused';

  constructor(
    message: string,
    readonly next: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

export interface NatsAddress {
  /** `nats://NAME:PASSWORD@HOST:PORT`, or several such URLs separated by commas. */
  readonly address: string;
  /** Each cluster has its own stream, so that a cluster restored from a snapshot cannot publish events as the original. */
  readonly clusterId: string;
}

export interface NatsLink {
  readonly connection: NatsConnection;
  readonly stream: JetStreamClient;
  readonly consumer: Consumer;
}

/**
 * Replaces dots, which separate subject tokens. Percent-encoding is no option, because nats-server 2.9 treats `%` in a stream
 * name as a format directive.
 */
const plainId = (clusterId: string): string => clusterId.replaceAll('.', '_');

/** The subject prefix of a cluster's events. The line and the event kind follow it. */
export const subjectOf = (clusterId: string): string => `railkv.${plainId(clusterId)}`;

/** @throws QueueRefused for a permanent error. Any other error may be transient. */
export async function openNatsLink({ address, clusterId }: NatsAddress): Promise<NatsLink> {
  const name = `railkv-${plainId(clusterId)}`;
  let connection: NatsConnection | undefined;
  try {
    connection = await connect(optionsOf(address));
    const manager = await jetstreamManager(connection, { timeout: ANSWER_MS });
    const config = streamConfig(name, subjectOf(clusterId));
    const found = await orMissing(manager.streams.info(name));
    checkStream((found ?? (await manager.streams.add(config))).config, config);
    const stream = manager.jetstream();
    return { connection, stream, consumer: await consumerOf(manager, stream, name) };
  } catch (error) {
    await connection?.close();
    throw refusalOf(error, name) ?? error;
  }
}

/** Automatic reconnection is off, because the caller opens a new link after a disconnect, which also checks the stream again. */
function optionsOf(address: string): ConnectionOptions {
  const urls = address.split(',').map((each) => new URL(each));
  const { username = '', password = '', protocol } = urls[0] ?? {};
  const [name, secret] = [decodeURIComponent(username), decodeURIComponent(password)];
  return {
    servers: urls.map(({ host }) => host),
    name: 'railkv services',
    reconnect: false,
    timeout: ANSWER_MS,
    pingInterval: PING_MS,
    ...(secret === '' ? name !== '' && { token: name } : { user: name, pass: secret }),
    ...(protocol === 'tls:' && { tls: {} }),
  };
}

const streamConfig = (name: string, subject: string) =>
  ({
    name,
    description: 'Order events, as CloudEvents in JSON',
    subjects: [`${subject}.*.*`],
    retention: RetentionPolicy.Limits,
    storage: StorageType.File,
    discard: DiscardPolicy.Old,
    max_age: nanos(KEPT_MS),
    max_bytes: KEPT_BYTES,
    duplicate_window: nanos(DUPLICATE_WINDOW_MS),
  }) satisfies Partial<StreamConfig>;

/**
 * Checks that an existing stream is compatible. A longer duplicate window is rejected, because it would suppress events that are
 * republished on purpose, after the stream lost them or to retry their delivery.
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

async function consumerOf(
  manager: JetStreamManager,
  stream: JetStreamClient,
  name: string,
): Promise<Consumer> {
  if ((await orMissing(manager.consumers.info(name, CONSUMER))) === undefined)
    await manager.consumers.add(name, {
      durable_name: CONSUMER,
      deliver_policy: DeliverPolicy.All,
      ack_policy: AckPolicy.Explicit,
      ack_wait: nanos(ACK_WAIT_MS),
      max_deliver: DELIVERIES_MAX,
      max_ack_pending: NO_LIMIT,
    });
  return await stream.consumers.get(name, CONSUMER);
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

function refusalOf(error: unknown, stream: string): QueueRefused | undefined {
  const why = describe(error);
  if (error instanceof errors.AuthorizationError)
    return new QueueRefused(
      `authentication with the NATS server failed: ${why}`,
      'put the user name and password in the address: nats://NAME:PASSWORD@HOST:PORT',
      { cause: error },
    );
  const isWithout =
    (error instanceof Error && error.name === 'JetStreamNotEnabled') ||
    (error instanceof JetStreamApiError && error.code === JetStreamApiCodes.JetStreamNotEnabledForAccount);
  if (isWithout)
    return new QueueRefused(
      'the NATS server does not have JetStream enabled, which is needed to store events',
      'enable it: nats-server --jetstream --store_dir DIRECTORY',
      { cause: error },
    );
  if (error instanceof JetStreamApiError && error.status < 500)
    return new QueueRefused(
      `the NATS server rejected the stream ${stream}: ${why}`,
      'check its existing streams with nats stream ls',
      { cause: error },
    );
  return undefined;
}
