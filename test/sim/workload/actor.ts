/** A client that acts in the background until it is asked to wind down. */
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';

export abstract class Actor {
  protected winding = false;
  /** The actor sets it after its last call. */
  done = false;

  constructor(
    protected readonly world: World,
    protected readonly random: SeededRandom,
  ) {}

  start(): void {
    void this.run();
  }

  wind(): void {
    this.winding = true;
  }

  protected abstract run(): Promise<void>;
}
