/** Reads the chunks of a snapshot from another node, and aborts the transfer if the sender stalls. */
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';

export type Chunk = pb.SnapshotChunk;

const STALL_MS = 5_000;

export class SnapshotPull {
  #ended: Error | undefined;
  #fail: (error: Error) => void = () => undefined;

  constructor(
    private readonly clock: Pick<Clock, 'after'>,
    private readonly source: AsyncIterator<Chunk>,
  ) {}

  /** @throws RailkvError UNREACHABLE if no chunk arrives in time, or if the pull has been ended */
  next(): Promise<IteratorResult<Chunk>> {
    return new Promise((resolve, reject) => {
      if (this.#ended !== undefined) {
        reject(this.#ended);
        return;
      }
      this.#fail = reject;
      const stalled = `no snapshot chunk arrived for ${STALL_MS} ms`;
      const timer = this.clock.after(STALL_MS, () => this.end(stalled));
      this.source
        .next()
        .then(resolve, reject)
        .finally(() => timer.cancel());
    });
  }

  end(why: string): void {
    if (this.#ended !== undefined) return;
    this.#ended = new RailkvError('UNREACHABLE', why);
    this.#fail(this.#ended);
    this.source.return?.().catch(() => undefined); // an error does not matter, because the transfer is abandoned
  }
}
