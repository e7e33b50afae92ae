/** Loses one more disk in the middle of a recovery or a restore, at most once in a disaster. */
import { sleep } from '../../../src/env/sleep.js';
import { PLACEMENT_GROUP } from '../../../src/proto/keys.js';
import type { SimNode } from '../cluster.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Ledger } from './ledger.js';
import type { Site } from './site.js';
import type { Story } from './story.js';

/** The steps of a recovery, each with the time after the start of `recover apply` in which it happens. */
const STEPS = [
  ['before the first discard', 0, 5],
  ['during the discards and takeovers', 5, 120],
  ['while the groups get their second voters', 120, 6_000],
  ['while the nodes are replaced', 6_000, 20_000],
] as const;

/** The time in which the survivors notice a loss. */
export const NOTICED_MS = 10_000;

export class SecondLoss {
  #isDue: boolean;
  #noticedMs = 0;

  constructor(
    private readonly site: Site,
    private readonly ledger: Ledger,
    private readonly story: Story,
    private readonly random: SeededRandom,
  ) {
    this.#isDue = random.chance(0.35);
  }

  /** Whether no loss is scheduled, and the nodes have had the time to notice the last one. */
  get isSettled(): boolean {
    return this.site.cluster.time.nowMs >= this.#noticedMs;
  }

  /** Call it just before a plan changes anything. @param chosen the nodes whose replicas take over */
  duringRecovery(chosen: readonly string[]): void {
    const victim = this.#victim(chosen);
    if (victim === undefined) return;
    const [step, fromMs, toMs] = this.random.pick(STEPS);
    this.#noticedMs = Number.POSITIVE_INFINITY;
    const strike = (): void => this.#strike(victim, `a recovery, ${step}`);
    this.story.spawn(sleep(this.site.clock, this.random.between(fromMs, toMs)).then(strike));
  }

  /** Call it at each step of a restore. */
  duringRestore(step: string): void {
    // The new cluster has no older copies, so it must have the replicas to spare one.
    const victim = this.site.intact.length >= 3 && this.random.chance(0.5) ? this.#victim([]) : undefined;
    if (victim !== undefined) this.#strike(victim, `a restore, ${step}`);
  }

  /** No procedure can bring a cluster back without a copy of group 0, so another node must have one. */
  #victim(preferred: readonly string[]): SimNode | undefined {
    const { site, random } = this;
    if (!this.#isDue) return undefined;
    const keepers = site.intact.filter((node) => !node.up || node.replica(PLACEMENT_GROUP) !== undefined);
    const possible = random.shuffled(site.intact.filter((node) => keepers.some((keeper) => keeper !== node)));
    const victim = (random.chance(0.8) && possible.find(({ id }) => preferred.includes(id))) || possible[0];
    this.#isDue = victim === undefined;
    return victim;
  }

  #strike(node: SimNode, moment: string): void {
    this.#noticedMs = this.site.cluster.time.nowMs + NOTICED_MS;
    if (node.lost) return;
    this.story.count(`second loss: ${moment}`);
    this.story.tell(`the disk of ${node.id} is lost too`);
    node.lost = true;
    if (node.up) node.kill('its disk is lost');
    this.ledger.lose(node.id);
  }
}
