/** The frame of a simulation that follows a script of its own on a whole cluster, instead of a plan of overlapping faults. */
import type { Cluster } from './cluster.js';
import { Dialogue } from './dialogue.js';
import { EventHash } from './event-hash.js';
import { Figures } from './figures.js';
import { SeededRandom } from './seeded-random.js';
import type { Failure } from './simulation.js';
import { PropertyViolation, type SimEvent } from './world.js';

export interface SceneResult {
  readonly hash: string;
  readonly figures: Figures;
  readonly failure: Failure | undefined;
  readonly shape: string;
}

const DIALOGUE_LINES = 60;

export abstract class Scene {
  protected readonly random: SeededRandom;
  protected shape = '';
  /** The script sets it as soon as the cluster exists. */
  protected cluster: Cluster | undefined;
  protected observer: ((event: SimEvent) => void) | undefined;
  readonly #hash = new EventHash();
  readonly #dialogue = new Dialogue(DIALOGUE_LINES);
  readonly #figures = new Figures();

  constructor(protected readonly seed: number) {
    this.random = new SeededRandom(seed ^ 0x5ce4e);
  }

  protected abstract play(): Promise<void>;

  async run(): Promise<SceneResult> {
    let failure: Failure | undefined;
    try {
      await this.play();
    } catch (error) {
      const { property, message } =
        error instanceof PropertyViolation
          ? error
          : { property: 'NoException', message: error instanceof Error ? `${error.stack}` : String(error) };
      failure = { property, message, dialogue: this.#dialogue.lines() };
    }
    this.#figures.simulatedMs = this.cluster?.time.nowMs ?? 0;
    this.cluster?.shutDown();
    return { hash: this.#hash.text, figures: this.#figures, failure, shape: this.shape };
  }

  /** The transcript omits messages and writes, because a script's faults last too long for them to fit. */
  protected see(event: SimEvent): void {
    const nowMs = this.cluster?.time.nowMs ?? 0;
    this.#hash.add(nowMs, event);
    if (!['sent', 'delivered', 'durable', 'applied', 'opened'].includes(event.kind))
      this.#dialogue.add(nowMs, event);
    this.observer?.(event);
  }

  protected note(detail: string): void {
    this.see({ kind: 'fault', what: 'script', detail, excuses: [] });
  }

  /** Counts an event for the final report. */
  protected happened(event: string): void {
    this.#figures.happened[event] = (this.#figures.happened[event] ?? 0) + 1;
  }

  protected fail(property: string, message: string): never {
    throw new PropertyViolation(property, message);
  }
}
