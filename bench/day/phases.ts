/** Runs the loads of one phase of the sale day side by side, each in its own process, and collects their rows and receipts. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Trip } from '../../src/client/index.js';
import { cpuWithin, type Driven, drive, type Loop, startTogether } from '../load/drive.js';
import { type ByKind, byKind, type DayCluster, type Restarted } from './day-cluster.js';
import { type PassengerOptions, passengers, type Receipt } from './passengers.js';

export type Pace = Pick<Loop, 'rate' | 'atOnce'>;

export interface Work extends Pace, Pick<Loop, 'module' | 'options'> {
  readonly name: string;
  /** The load runs for this long before it is measured, so that its ramp-up does not count. */
  readonly warmupMs?: number;
}

export interface Row extends Pick<Driven, 'answered' | 'perSecond' | 'p50Ms' | 'p99Ms' | 'failures'> {
  readonly name: string;
  /** The arrivals in a second. It is absent in a closed loop. */
  readonly offered?: number;
  /** CPU for each request. It is absent in phases that have several loads. */
  readonly cpuUs?: ByKind;
  /** The CPU time of each kind of process in a second. It is absent in phases that have several loads. */
  readonly cores?: ByKind;
}

/** These orders hold no seat, so they are listed but do not fail the benchmark. */
const TURNED_AWAY = new Set(['SERVER_BUSY', 'NOT_SENT']);

/** `drive` gets no process ids, because it would replace its warm generators whenever a restart changes the ids. */
const send = (work: Work, seconds: number, prepared?: () => Promise<void>): Promise<Driven> =>
  drive({ warmupMs: 0, ...work, measureMs: 1_000 * seconds }, 1, [], prepared);

export class Phases {
  readonly rows: Row[] = [];
  readonly receipts: Receipt[] = [];
  readonly readySeconds: Record<string, number> = {};
  failedOrders = 0;
  readonly #receiptsFile: string;

  constructor(
    private readonly cluster: DayCluster,
    directory: string,
    private readonly recorded: (row: Row) => void,
  ) {
    this.#receiptsFile = join(directory, 'receipts.json');
  }

  /** Returns a load of paid orders. A buyer is registered beforehand for each trip. */
  orders(pace: Pace, trips: readonly Trip[]): Work {
    const { origin, processes } = this.cluster;
    const options: PassengerOptions = {
      origin,
      seeds: processes.seeds,
      trips,
      receiptsFile: this.#receiptsFile,
    };
    return { name: 'paid orders', module: passengers, options, ...pace };
  }

  /** Starts the loads together once all are prepared. They must have different modules. @returns The row of the first load. */
  async play(phase: string, seconds: number, ...works: readonly Work[]): Promise<Row> {
    const { warmupMs = 0 } = works[0]!;
    let serverUs: Promise<number[]> | undefined;
    const prepared = startTogether(works.length, () => {
      if (works.length === 1)
        serverUs = cpuWithin(this.cluster.pids, { warmupMs, measureMs: 1_000 * seconds });
    });
    const results = await Promise.all(works.map((work) => send(work, seconds, prepared)));
    const cores = (await serverUs)?.map((us) => us / 1e6 / seconds);
    return works.map((work, at) => this.#record(phase, work, results[at]!, cores))[0]!;
  }

  /** Restarts processes, and repeats an unmeasured load of `sliceSeconds` until they are ready. */
  async restart(phase: string, kinds: readonly Restarted[], sliceSeconds: number, work: Work): Promise<void> {
    const startMs = performance.now();
    const restarting = this.cluster.restart(kinds).finally(() => {
      this.readySeconds[phase] = (performance.now() - startMs) / 1_000;
    });
    const arrive = async (): Promise<void> => {
      while (!(phase in this.readySeconds)) await send(work, sliceSeconds);
    };
    await Promise.all([restarting, arrive()]);
  }

  #record(phase: string, work: Work, driven: Driven, cores: readonly number[] | undefined): Row {
    const { answered, perSecond, p50Ms, p99Ms, shed, clientUs } = driven;
    const row: Row = {
      name: `${phase}, ${work.name}`,
      ...(work.rate > 0 && { offered: work.rate }),
      answered,
      perSecond,
      p50Ms,
      p99Ms,
      failures: { ...driven.failures, ...(shed > 0 && { NOT_SENT: shed }) },
      ...(cores && {
        cpuUs: { ...byKind(cores.map((each) => (each * 1e6) / perSecond)), generator: clientUs[0]! },
        cores: byKind(cores),
      }),
    };
    if (work.module === passengers) {
      for (const receipt of JSON.parse(readFileSync(this.#receiptsFile, 'utf8')) as Receipt[])
        this.receipts.push(receipt);
      for (const [reason, times] of Object.entries(row.failures))
        if (!TURNED_AWAY.has(reason)) this.failedOrders += times;
    }
    this.rows.push(row);
    this.recorded(row);
    return row;
  }
}
