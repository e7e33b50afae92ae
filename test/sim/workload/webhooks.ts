/**
 * The buyers' webhooks. During faults they are temporarily down, slow, overloaded or silent, or they accept a message and lose
 * the response. Every message that is sent to one is an event.
 */
import type { HttpRequest, HttpResponse, HttpSend } from '../../../src/railway/services/http-exchange.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import { pause } from './until-done.js';

/** The sender's timeout, as in the real HTTP sender. */
const PATIENCE_MS = 15_000;
const AWAY_MS_MAX = 10_000;

type Mood = 'well' | 'slow' | 'away' | 'full' | 'silent' | 'cut' | 'deaf';
const TROUBLES = ['slow', 'away', 'full', 'silent', 'cut', 'deaf'] as const satisfies readonly Mood[];
/** The webhook states in which the buyer receives the message. */
const TAKES: readonly Mood[] = ['well', 'slow', 'silent', 'cut'];
/** The webhook states in which the sender also receives the acknowledgement. */
const ANSWERS: readonly Mood[] = ['well', 'slow'];

export const webhookOf = (buyer: string): string => `https://${buyer}.example/orders`;

export class Webhooks {
  readonly #trouble: number;
  readonly #awayUntilMs = new Map<string, number>();

  constructor(
    private readonly world: World,
    private readonly random: SeededRandom,
  ) {
    this.#trouble = random.pick([0, 0.1, 0.3, 0.6]);
  }

  readonly post: HttpSend = async (request) => {
    const { world, random } = this;
    const faults = this.#moodOf(request.url);
    await pause(world, random.between(1, 20));
    const arrived = TAKES.includes(faults);
    world.emit({ kind: 'message', ...messageIn(request), arrived, answered: ANSWERS.includes(faults) });
    return await this.#answer(faults);
  };

  #moodOf(url: string): Mood {
    const { world, random } = this;
    if (world.calm) return 'well';
    if ((this.#awayUntilMs.get(url) ?? 0) > world.nowMs) return 'away';
    if (!random.chance(this.#trouble)) return 'well';
    const faults = random.pick(TROUBLES);
    if (faults === 'away') this.#awayUntilMs.set(url, world.nowMs + random.between(1, AWAY_MS_MAX));
    return faults;
  }

  /** @throws Error if the simulated connection is refused, breaks or times out */
  async #answer(faults: Mood): Promise<HttpResponse> {
    const { world, random } = this;
    if (faults === 'slow') await pause(world, random.between(100, PATIENCE_MS - 1_000));
    if (faults === 'silent' || faults === 'deaf') {
      await pause(world, PATIENCE_MS);
      throw new Error('it did not answer in time');
    }
    if (faults === 'away') throw new Error('nobody listens');
    if (faults === 'cut') throw new Error('the connection ended');
    const headers = faults === 'full' && random.chance(0.5) ? { 'retry-after': '1' } : {};
    return { status: faults === 'full' ? 503 : 200, headers, body: '' };
  }
}

interface Event {
  readonly type: string;
  readonly subject: string;
  readonly data: { readonly buyer: string; readonly revision: number };
}

/** Parses a webhook request as the buyer's program would. */
function messageIn({ headers, body }: HttpRequest) {
  const { type, subject, data } = JSON.parse(body) as Event;
  const what = type.slice(type.lastIndexOf('.') + 1).replaceAll('_', ' ');
  return {
    id: headers['webhook-id'] ?? '',
    buyer: data.buyer,
    order: subject,
    revision: data.revision,
    what,
  };
}
