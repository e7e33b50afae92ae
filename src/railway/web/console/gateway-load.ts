/**
 * Reads the age of a gateway's view and its refusals from its metrics. Gateways do not report them to the cluster as services do,
 * because the role `shop` may write nothing, and a gateway with an old view often cannot reach the nodes.
 */
import { describe } from '../../../env/describe.js';
import type { Clock } from '../../../env/env.js';

export interface MetricsSource {
  readonly name: string;
  /** Returns the metrics in Prometheus's text format. It must have a timeout. */
  read(): Promise<string>;
}

export interface GatewayLoad {
  readonly name: string;
  /** Why the metrics could not be read. */
  readonly failure?: string;
  /** Absent if the gateway serves no shop, or has not reached the cluster yet. */
  readonly view?: { readonly ageMs: number; readonly dates: number; readonly bytes: number };
  /** The refusals since the gateway's start by admission class. A rate needs a recent earlier read. */
  readonly refused: ReadonlyMap<string, { readonly total: number; readonly perSecond?: number }>;
}

/** A rate over a longer time would not describe the present. */
const RATE_MS_MAX = 15_000;
const REFUSED = /^railkv_web_refused_total\{class="([^"]+)"\} (\d+)$/gm;

function viewIn(metrics: string): Pick<GatewayLoad, 'view'> {
  const gauge = (name: string): number =>
    Number(new RegExp(`^railkv_web_view_${name} (\\S+)$`, 'm').exec(metrics)?.[1]);
  const view = { ageMs: 1_000 * gauge('age_seconds'), dates: gauge('dates'), bytes: gauge('bytes') };
  return Object.values(view).every(Number.isFinite) ? { view } : {};
}

export class GatewayLoadReader {
  #previous: (Pick<GatewayLoad, 'refused'> & { readonly atMs: number }) | undefined;

  constructor(
    private readonly source: MetricsSource,
    private readonly clock: Clock,
  ) {}

  read(): Promise<GatewayLoad> {
    const { name } = this.source;
    return this.source.read().then(
      (metrics) => ({ name, ...viewIn(metrics), refused: this.#refusedIn(metrics) }),
      (error: unknown) => ({ name, failure: describe(error), refused: new Map() }),
    );
  }

  #refusedIn(metrics: string): GatewayLoad['refused'] {
    const atMs = this.clock.monotonicMs();
    const elapsedMs = atMs - (this.#previous?.atMs ?? Number.NEGATIVE_INFINITY);
    const refused = new Map(
      [...metrics.matchAll(REFUSED)].map(([, name = '', value]) => {
        const total = Number(value);
        // A counter falls when its gateway restarts.
        const added = total - (this.#previous?.refused.get(name)?.total ?? 0);
        return [
          name,
          added < 0 || elapsedMs > RATE_MS_MAX
            ? { total }
            : { total, perSecond: (1_000 * added) / elapsedMs },
        ] as const;
      }),
    );
    this.#previous = { atMs, refused };
    return refused;
  }
}
