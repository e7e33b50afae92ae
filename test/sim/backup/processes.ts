/** Runs the production backup process in a simulation, and crashes it before and after its writes. */

import { type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { type Clock, silentLogger } from '../../../src/env/env.js';
import { Shipper } from '../../../src/ops/backup/continuous/shipper.js';
import { MemoryTarget, seededStore } from '../../../src/ops/backup/continuous/testing/memory-target.js';
import { LogGap, LogTail, type Round } from '../../../src/ops/backup/log/log-tail.js';
import { DAY_MS } from '../../../src/rules/dates.js';
import { CLUSTER_NAME } from '../client-transport.js';
import type { Cluster } from '../cluster.js';
import { connectOver } from '../connect-over.js';
import type { SeededRandom } from '../seeded-random.js';
import { pause } from '../workload/until-done.js';
import type { World } from '../world.js';
import { BackupTransport } from './backup-transport.js';

const forever = (): Promise<never> => new Promise(() => {});

export class BackupProcesses {
  readonly objects = new Map<string, Buffer>();
  /** Every object that was ever written, including those that the retention has deleted. */
  readonly written = new Map<string, { readonly bytes: Buffer; readonly atMs: number }>();
  shipper: Shipper | undefined;
  #keepMs: number;
  #endProcess = (): void => {};

  constructor(
    private readonly world: World,
    private readonly cluster: Cluster,
    private readonly random: SeededRandom,
  ) {
    this.#keepMs = random.pick([15_000, DAY_MS]);
  }

  /** Restarts the process with a retention of a day, unless it has that already. */
  lengthenRetention(): void {
    if (this.#keepMs === DAY_MS) return;
    this.#keepMs = DAY_MS;
    this.#endProcess();
  }

  /** Runs one process, and starts the next when it has ended. */
  async ship(): Promise<void> {
    const { world, random } = this;
    const clock = world.clock();
    const client = await this.#connect(clock);
    const end = (): void => {
      if (clock.dead) return;
      clock.kill();
      this.shipper = undefined;
      world.after(random.between(100, 2_000), () => void this.ship());
    };
    this.#endProcess = end;
    const target = new MemoryTarget(this.objects);
    target.onChange = async (name, when) => {
      const bytes = this.objects.get(name);
      if (bytes !== undefined && !this.written.has(name))
        this.written.set(name, { bytes, atMs: world.wallMs });
      await pause(world, random.between(1, 20));
      if (!world.calm && random.chance(0.05)) end();
      if (clock.dead) await forever();
      if (!world.calm && random.chance(0.05)) throw new Error(`the target failed ${when} it changed ${name}`);
    };
    const store = seededStore(target, 'sim', random);
    this.shipper = new Shipper({
      client,
      env: { clock, log: silentLogger },
      store,
      keepMs: this.#keepMs,
      version: 'sim',
    });
    await this.shipper.run(new AbortController().signal);
  }

  /** Takes cuts in quick succession while the faults last, because one round a second rarely meets a race. */
  async cutOften(snapshot: string, check: (round: Round) => void): Promise<void> {
    const { world } = this;
    const clock = world.clock();
    const client = await this.#connect(clock);
    const tail = new LogTail(client, { clock, log: silentLogger }, { snapshot });
    while (!world.calm) {
      try {
        for (let positions = await tail.begin(); !world.calm; await pause(world, 20)) {
          const round = await tail.round(positions, async () => {});
          ({ positions } = round);
          check(round);
        }
      } catch (error) {
        if (!(error instanceof RailkvError || error instanceof LogGap)) throw error;
        await pause(world, 200);
      }
    }
    await tail.release();
    await client.close();
  }

  async #connect(clock: Clock): Promise<RailkvClient> {
    const { world, cluster, random } = this;
    for (; ; await pause(world, 500)) {
      const transport = new BackupTransport(cluster, world, random);
      const client = await connectOver(
        transport,
        { clock, random, log: silentLogger },
        { seeds: [CLUSTER_NAME], caller: 'backup' },
      ).catch(() => undefined);
      if (client !== undefined) return client;
    }
  }
}
