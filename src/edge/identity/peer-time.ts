/**
 * The time by the clocks of a node's peers, as the client listener knows it. The listener needs it because the validity of a token
 * or certificate would otherwise depend on one clock, which may be wrong.
 */
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';

/** A smaller difference is ignored, because a report from the node's thread can be that late. */
const TOLERANCE_MS = 5_000;

export class PeerTime {
  /** The reported time minus the monotonic clock. A step of the wall clock therefore shows before the next report arrives. */
  #aheadMs: number | undefined;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs' | 'wallMs'>) {}

  report(peersWallMs: number): void {
    this.#aheadMs = peersWallMs - this.clock.monotonicMs();
  }

  /** Returns the peers' time if it contradicts this machine's wall clock. */
  readonly dissentingMs = (): number | undefined => {
    if (this.#aheadMs === undefined) return undefined;
    const peersMs = this.clock.monotonicMs() + this.#aheadMs;
    return Math.abs(peersMs - this.clock.wallMs()) > TOLERANCE_MS ? peersMs : undefined;
  };
}

/** The error for a credential whose validity depends on which clock is right. Its reason sends every released client to another node. */
export const timeInDoubt = (credential: 'token' | 'certificate'): RailkvError =>
  new RailkvError(
    'UNREACHABLE',
    `the clock of this node differs from its peers' clocks, so it cannot tell whether the ${credential} is valid now: call another node`,
  );
