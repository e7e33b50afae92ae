/**
 * The processes of a service for a simulated cluster. During faults they crash at any moment, most often around their outgoing
 * calls, and their successors start with empty memory.
 */
import type { RailkvClient } from '../../../src/client/api.js';
import { silentLogger } from '../../../src/env/env.js';
import type { HttpSend } from '../../../src/railway/services/http-exchange.js';
import type { Worker } from '../../../src/railway/services/services.js';
import type { SeededRandom } from '../seeded-random.js';
import type { NodeClock } from '../virtual-clock.js';
import type { World } from '../world.js';
import { pause } from './until-done.js';

const LIVES_MS_MAX = 8_000;
const AWAY_MS_MAX = 3_000;
const CLOCK_WRONG_MS_MAX = 60_000;

export class ServiceProcesses<Service extends Worker> {
  readonly #running = new Map<ServiceProcess, Service>();
  /** The probability that a process crashes around any one outgoing call. */
  readonly #deadly: number;

  /** @param name the caller name with which the processes connect */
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

  /** Returns a random running process, with a promise that resolves when it ends. */
  any(): { readonly service: Service; readonly ended: Promise<void> } | undefined {
    if (this.#running.size === 0) return undefined;
    const [process, service] = this.random.pick([...this.#running]);
    return { service, ended: process.ended };
  }

  /** Stops all processes gracefully. New ones replace them. */
  renew(): void {
    for (const [process, service] of this.#running) void process.stop(service);
  }

  /** Keeps one process running, by starting a new one whenever the previous one ends. */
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

  /** Wraps the process's HTTP calls, so that it may crash before or after each. A dead process sends and receives nothing. */
  calling(send: HttpSend): HttpSend {
    return async (request) => {
      if (this.#isFatal()) this.kill();
      if (!this.clock.dead) {
        const [heard] = await Promise.allSettled([send(request)]);
        // Crash shortly after the call, before or while the process records the result in the store.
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

  /** Kills the process. Requests that it has already sent are still processed by their receivers. */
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
