/**
 * Decides when the leader of group 0 raises the cluster level: every node supports a higher level, and a linearizable read has just
 * shown that no operator holds the level (see rules/cluster/level-hold.ts). A failed read counts as a hold, because a rise cannot be undone.
 */

import { describe } from '../../../env/describe.js';
import type { Env } from '../../../env/env.js';
import type { pb } from '../../../proto/index.js';
import { LEVEL_HOLD_KEY } from '../../../rules/cluster/level-hold.js';

/**
 * Reads whether a plain key exists.
 * @param deadlineMs Wall-clock milliseconds since the epoch.
 */
export type HasKey = (key: string, deadlineMs: number) => Promise<boolean>;

/** A read that found no hold permits a rise for this long after the read began. */
const PERMIT_MS = 3_000;
/** The pause after a read that found a hold, or failed. */
const RETRY_MS = 1_000;

export class LevelRaiser {
  #permittedUntilMs = 0;
  #nextReadMs = 0;
  /** The last event that was logged, because a hold can last for days. */
  #logged = '';

  constructor(
    private readonly env: Pick<Env, 'clock' | 'log'>,
    private readonly hasKey: HasKey,
  ) {}

  /**
   * Called before each round of scheduling decisions.
   * @param raise The command that the nodes' versions allow, if any.
   * @returns the command, if it may be proposed now
   */
  permit(raise: pb.PlacementCommand | undefined): pb.PlacementCommand | undefined {
    const nowMs = this.env.clock.monotonicMs();
    const isPermitted = nowMs < this.#permittedUntilMs;
    this.#permittedUntilMs = 0;
    if (raise === undefined || isPermitted) return raise;
    if (nowMs >= this.#nextReadMs) void this.#read(nowMs);
    return undefined;
  }

  async #read(startMs: number): Promise<void> {
    const { clock } = this.env;
    this.#nextReadMs = Number.POSITIVE_INFINITY;
    try {
      if (await this.hasKey(LEVEL_HOLD_KEY, clock.wallMs() + PERMIT_MS))
        this.#logOnce('cluster level is held', {});
      else this.#permittedUntilMs = startMs + PERMIT_MS;
    } catch (error) {
      this.#logOnce('cluster level not raised, because its hold cannot be read', { error: describe(error) });
    }
    this.#nextReadMs = clock.monotonicMs() + RETRY_MS;
  }

  #logOnce(event: string, fields: Record<string, string>): void {
    if (this.#logged !== event) this.env.log.info(fields, event);
    this.#logged = event;
  }
}
