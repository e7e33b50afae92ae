/**
 * The processes of a service for a simulated cluster. During faults they crash at any moment, most often around their outgoing
 * calls, and their successors start with empty memory.
 */
import type { RailkvClient } from '../../../src/client/api.js';
import { silentLogger } from '../../../src/env/env.js';
import type { HttpSend } from '../../../src/services/http-exchange.js';
import type { Worker } from '../../../src/services/services.js';
import type { SeededRandom } from '../seeded-random.js';
import type { NodeClock } from '../virtual-clock.js';
import type { World } from '../world.js';
import { pause } from './until-done.js';

const LIVES_MS_MAX = 8_000;
const AWAY_MS_MAX = 3_000;
const CLOCK_WRONG_MS_MAX = 60_000;

export class ServiceProcesses<Service extends Worker> {
  readonly #running = new Map<ServiceProcess, Service>();
  /** How likely one dies at each thing that it says. */
  readonly #deadly: number;

  /** @param name under which they connect */
  constructor(
    private readonly world: World,
    private readonly random: SeededRandom,
    private readonly name: string,
    private readonly make: (process: ServiceProcess) => Service,
  ) {
    this.#deadly = random.pick([0, 0.05, 0.2]);
  }

  start(): void {
    for (let left = this.random.between(1, 3); left > 0; left -= 1) void this.#keep(this.random.fork());
  }

  /** One that runs, with the promise of its end. */
  any(): { readonly service: Service; readonly ended: Promise<void> } | undefined {
    if (this.#running.size === 0) return undefined;
    const [process, service] = this.random.pick([...this.#running]);
    return { service, ended: process.ended };
  }

  /** All end in order, and others begin. */
  renew(): void {
    for (const [process, service] of this.#running) void process.stop(service);
  }

  /** One after the other. */
  async #keep(random: SeededRandom): Promise<void> {
    const { world } = this;
    for (;;) {
      const railkv = await world.connect(this.name);
      const process = new ServiceProcess(world, random.fork(), railkv, this.#deadly);
      const service = this.make(process);
      service.start();
      this.#running.set(process, service);
      if (random.chance(0.5))
        world.after(random.between(0, LIVES_MS_MAX), () => {
          if (world.calm) return;
          if (random.chance(0.7)) process.kill();
          else void process.stop(service);
        });
      await process.ended;
      this.#running.delete(process);
      await pause(world, world.calm ? 1 : random.between(1, AWAY_MS_MAX));
    }
  }
}

export class ServiceProcess {
  readonly clock: NodeClock;
  readonly env;
  #ended: () => void = () => {};
  readonly ended = new Promise<void>((resolve) => {
    this.#ended = resolve;
  });

  constructor(
    private readonly world: World,
    private readonly random: SeededRandom,
    readonly railkv: RailkvClient,
    private readonly deadly: number,
  ) {
    this.clock = world.clock();
    if (random.chance(0.3)) this.clock.offsetMs = random.between(-CLOCK_WRONG_MS_MAX, CLOCK_WRONG_MS_MAX);
    this.env = { clock: this.clock, random: random.fork(), log: silentLogger };
  }

  /** As this process calls others: it may die before, or after. The dead send nothing, and hear nothing. */
  calling(send: HttpSend): HttpSend {
    return async (request) => {
      if (this.#isFatal()) this.kill();
      if (!this.clock.dead) {
        const [heard] = await Promise.allSettled([send(request)]);
        // What it says of it to the store is under way then, or not yet said.
        if (this.#isFatal()) this.world.after(this.random.between(0, 30), () => this.kill());
        if (!this.clock.dead) {
          if (heard.status === 'fulfilled') return heard.value;
          throw heard.reason;
        }
      }
      return await new Promise(() => {});
    };
  }

  #isFatal(): boolean {
    return !this.world.calm && this.random.chance(this.deadly / 2);
  }

  /** Whatever it has under way at others goes on there. */
  kill(): void {
    if (this.clock.dead) return;
    this.clock.kill();
    void this.railkv.close();
    this.#ended();
  }

  async stop(service: Worker): Promise<void> {
    await service.stop();
    this.kill();
  }
}
