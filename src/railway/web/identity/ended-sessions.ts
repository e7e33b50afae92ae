/** The latest sessions that were ended at this gateway, because a copy of a cookie outlives its deletion. */
import { randomBytes } from 'node:crypto';

const ENDED_MAX = 100_000;

export const newSessionId = (): string => randomBytes(9).toString('base64url');

export class EndedSessions {
  readonly #ids = new Set<string>();

  has(id: string): boolean {
    return this.#ids.has(id);
  }

  add(id: string): void {
    this.#ids.add(id);
    if (this.#ids.size > ENDED_MAX) this.#ids.delete(this.#ids.values().next().value!);
  }
}
