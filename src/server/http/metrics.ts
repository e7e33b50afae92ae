/** What a node counts and measures, in Prometheus' terms. Hot paths only add to plain numbers; everything else is asked for
 *  when somebody scrapes. The names are part of the interface: docs/metrics.md lists them. */
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client';
import type { pb } from '../../proto/index.js';
import type { NodeFigures } from '../host/node/node-figures.js';

/** Read at a scrape; a field that is absent is not exported. */
export interface ScrapedFigures extends Partial<NodeFigures> {
  readonly diskFreeBytes?: number;
  readonly lowOnDisk?: number;
  readonly inFlight?: number;
  readonly inFlightLimit?: number;
  readonly clientConnections?: number;
  readonly clientConnectionsRefused?: number;
  readonly commandStreams?: number;
  readonly peersConnected?: number;
  readonly peerQueueBytes?: number;
  readonly peerFramesDropped?: number;
  readonly peerCertificateDays?: number;
  readonly clientCertificateDays?: number;
}

type Figure = readonly [metric: string, help: string, type?: 'counter'];

const FIGURES: { readonly [name in keyof Required<ScrapedFigures>]: Figure } = {
  groupsHosted: ['railkv_groups_hosted', 'Groups with a replica on this node'],
  groupsLed: ['railkv_groups_led', 'Groups whose leader is on this node'],
  groupsAsleep: ['railkv_groups_asleep', 'Groups that are quiet and cost nothing'],
  groupsDamaged: [
    'railkv_groups_damaged',
    'Replicas that stopped: bytes changed on disk, or rows differ from the majority',
  ],
  queuedCommands: ['railkv_queued_commands', 'Commands that wait to be proposed, all groups'],
  queuedBytes: ['railkv_queued_bytes', 'Their bytes'],
  proposals: ['railkv_proposed_entries', 'Log entries proposed since the start', 'counter'],
  checkpoints: ['railkv_checkpoints', 'Checkpoints written since the start', 'counter'],
  groupsDisputed: [
    'railkv_groups_disputed',
    'Groups whose replicas have different rows here, and no majority says whose are right: they sell nothing',
  ],
  digests: [
    'railkv_digests',
    'Digests of rows taken since the start, to be compared between replicas',
    'counter',
  ],
  digestDifferences: [
    'railkv_digest_differences',
    'Times since the start that replicas had different rows',
    'counter',
  ],
  cacheBytes: ['railkv_cache_bytes', 'Decoded rows held in memory'],
  cacheLimitBytes: ['railkv_cache_limit_bytes', 'The size of the cache'],
  cacheHits: ['railkv_cache_hits_total', 'Lookups that found their rows in the cache', 'counter'],
  cacheMisses: ['railkv_cache_misses_total', 'Lookups that read their rows from disk', 'counter'],
  cacheEvictions: ['railkv_cache_evictions_total', 'Entries evicted to make room', 'counter'],
  cacheLoadSeconds: [
    'railkv_cache_load_seconds_total',
    'Time spent reading and decoding rows on misses',
    'counter',
  ],
  cacheReloadShare: [
    'railkv_cache_reload_ratio',
    'The part of the last minute spent loading rows while others were evicted',
  ],
  diskFreeBytes: ['railkv_disk_free_bytes', 'Free bytes of the disk with the data directory'],
  lowOnDisk: ['railkv_disk_low', '1 while the disk is below limits.lowSpace'],
  logDiskBytes: ['railkv_log_disk_bytes', 'What the log database takes on the disk, looked at every minute'],
  stateDiskBytes: [
    'railkv_state_disk_bytes',
    'What the state database takes on the disk, looked at every minute',
  ],
  reclaimedBytes: [
    'railkv_reclaimed_bytes',
    'Disk space of deleted rows given back since the start',
    'counter',
  ],
  owedMoney: [
    'railkv_owed_money',
    'Orders of groups led here whose payment is open past its time, or that owe a refund',
  ],
  owedMessages: [
    'railkv_owed_messages',
    'Orders of groups led here whose buyers are to be told of something',
  ],
  owedFailedMoney: [
    'railkv_owed_money_failed',
    'Orders of groups led here with money that could not go back',
  ],
  owedUntold: [
    'railkv_owed_messages_failed',
    'Orders of groups led here with a message that nobody tries to send any more',
  ],
  owedMoneyMs: [
    'railkv_owed_money_oldest_ms',
    'How long the oldest of railkv_owed_money waits; 0: there is none',
  ],
  owedMessagesMs: [
    'railkv_owed_messages_oldest_ms',
    'How long the oldest of railkv_owed_messages waits; 0: there is none',
  ],
  followers: ['railkv_followers', 'Streams of services that look after what orders owe'],
  inFlight: ['railkv_in_flight', 'Calls and commands in progress'],
  inFlightLimit: ['railkv_in_flight_limit', 'How many the node takes on at present'],
  clientConnections: ['railkv_client_connections', 'Connections of clients'],
  clientConnectionsRefused: [
    'railkv_client_connections_refused',
    'Closed at once since the start: too many',
    'counter',
  ],
  commandStreams: ['railkv_command_streams', 'Open ExecuteStream calls'],
  peersConnected: ['railkv_peers_connected', 'Other nodes this one can send to'],
  peerQueueBytes: ['railkv_peer_queue_bytes', 'Bytes waiting to be sent to other nodes'],
  peerFramesDropped: [
    'railkv_peer_frames_dropped',
    'Frames not sent since the start: no connection, or a full queue',
    'counter',
  ],
  peerCertificateDays: [
    'railkv_peer_certificate_days_left',
    "Days until this node's certificate towards other nodes expires",
  ],
  clientCertificateDays: [
    'railkv_client_certificate_days_left',
    "Days until the client listener's certificate expires",
  ],
};

const WRITE_BUCKETS_S = [0.0001, 0.0003, 0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5, 1, 5];

/** A timer of its own goes off this often, in an idle node too. */
const EVENT_LOOP_PRECISION_MS = 100;

const EVENT_LOOP_LAGS = ['min', 'max', 'mean', 'p50', 'p90', 'p99'].map(
  (which) => `nodejs_eventloop_lag_${which}_seconds`,
);

/** Node records the time from one look of its timer to the next, so that an idle node would report the pause between them. */
function countLatenessOnly(registry: Registry, name: string): void {
  const gauge = registry.getSingleMetric(name);
  if (!(gauge instanceof Gauge)) throw new Error(`prom-client has no ${name} any more`);
  const set = gauge.set.bind(gauge) as (labels: unknown, seconds: number) => void;
  gauge.set = (labels: unknown, seconds?: number) =>
    set(labels, Math.max(0, (seconds ?? 0) - EVENT_LOOP_PRECISION_MS / 1_000));
}

/** What a command came to when nothing refused it. */
const DONE = 'DONE';

export class NodeMetrics {
  readonly #registry = new Registry();
  readonly #writeSeconds: Histogram<'database'>;
  readonly #writtenOps: Counter<'database'>;
  readonly #commands = new Map<string, number>();
  readonly #orders = new Map<string, number>();

  constructor() {
    const registers = [this.#registry];
    collectDefaultMetrics({
      register: this.#registry,
      eventLoopMonitoringPrecision: EVENT_LOOP_PRECISION_MS,
    });
    for (const name of EVENT_LOOP_LAGS) countLatenessOnly(this.#registry, name);
    this.#writeSeconds = new Histogram({
      name: 'railkv_synced_write_seconds',
      help: 'How long synced writes took, by database; each one of the log is a batch of entries of many groups',
      labelNames: ['database'],
      buckets: WRITE_BUCKETS_S,
      registers,
    });
    this.#writtenOps = new Counter({
      name: 'railkv_written_rows_total',
      help: 'Rows in those writes',
      labelNames: ['database'],
      registers,
    });
    this.#exportCounts(
      'railkv_commands_total',
      'Commands answered, by DONE or the reason of the refusal',
      'outcome',
      this.#commands,
    );
    this.#exportCounts(
      'railkv_orders_total',
      'Orders in answers given for the first time, by their state',
      'state',
      this.#orders,
    );
  }

  /** Commands that the listener did not let in. */
  refused(commands: number): void {
    if (commands > 0) add(this.#commands, 'SERVER_BUSY', commands);
  }

  /** Of commands, unary or streamed. */
  outcomes(outcomes: readonly pb.Outcome.$Properties[]): void {
    for (const { answer, failure } of outcomes) {
      add(this.#commands, failure?.reason ?? answer?.refusal?.reason ?? DONE);
      if (answer?.order?.state && !answer.repeated && !answer.refusal) add(this.#orders, answer.order.state);
    }
  }

  syncedWrite(database: string, rows: number, elapsedMs: number): void {
    this.#writeSeconds.observe({ database }, elapsedMs / 1_000);
    this.#writtenOps.inc({ database }, rows);
  }

  get contentType(): string {
    return this.#registry.contentType;
  }

  async text(figures: ScrapedFigures): Promise<string> {
    return `${await this.#registry.metrics()}\n${figuresText(figures)}`;
  }

  #exportCounts(name: string, help: string, label: string, counts: ReadonlyMap<string, number>): void {
    new Counter({
      name,
      help,
      labelNames: [label],
      registers: [this.#registry],
      collect() {
        this.reset();
        for (const [value, count] of counts) this.inc({ [label]: value }, count);
      },
    });
  }
}

/** Names of all metrics that `ScrapedFigures` gives. */
export const FIGURE_METRICS: readonly string[] = Object.values(FIGURES).map(([metric]) => metric);

function figuresText(figures: ScrapedFigures): string {
  const lines: string[] = [];
  for (const [name, [metric, help, type = 'gauge']] of Object.entries(FIGURES)) {
    const value = figures[name as keyof ScrapedFigures];
    if (value !== undefined)
      lines.push(`# HELP ${metric} ${help}`, `# TYPE ${metric} ${type}`, `${metric} ${value}`);
  }
  return lines.map((line) => `${line}\n`).join('');
}

function add(counts: Map<string, number>, key: string, times = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + times);
}
