/** One disaster: a survivor falls behind, the cluster changes without it, and the other disks are lost in the middle of a change. */
import { RailkvError } from '../../../src/proto/errors.js';
import { PLACEMENT_GROUP } from '../../../src/proto/keys.js';
import type { GroupMeta } from '../../../src/store/state/group-meta.js';
import type { SimNode } from '../cluster.js';
import { newestMetas } from '../members.js';
import type { SeededRandom } from '../seeded-random.js';
import type { SimEvent } from '../world.js';
import type { Buyers } from './buyers.js';
import type { ChangeKind, Changes } from './changes.js';
import type { Site } from './site.js';
import { attempt, type Story } from './story.js';

const THREE_DAYS_MS = 3 * 86_400_000;

const ABSENCES = ['running', 'running', 'cut off', 'down', 'down', 'down', 'down for three days'] as const;

/** The changes of the time before the disaster. Splits are drawn most often, because they involve several groups. */
const HISTORY: readonly ChangeKind[] = [
  'split',
  'split',
  'split',
  'move',
  'move',
  'election',
  'election',
  'join',
  'change of the ack quorum',
  'new line',
];

const MOMENTS: readonly ChangeKind[] = [...HISTORY, 'split', 'move', 'change of the ack quorum'];

/** For each change, about how many batches the nodes sync until it ends. The disaster strikes after a random one of them. */
const SYNCS: Readonly<Record<ChangeKind, number>> = {
  split: 16,
  move: 40,
  election: 8,
  join: 5,
  'change of the ack quorum': 16,
  'new line': 16,
};

export class Disaster {
  #survivor!: SimNode;
  /** The groups that the survivor had when it was last running. */
  #kept: number[] = [];
  #target = 0;
  #syncs = 0;

  constructor(
    private readonly site: Site,
    private readonly changes: Changes,
    private readonly buyers: Buyers,
    private readonly story: Story,
    private readonly random: SeededRandom,
  ) {}

  see(event: SimEvent): void {
    if (event.kind === 'durable') this.#syncs += 1;
  }

  /** Makes up to `countMax` changes, each to its end. */
  async change(countMax: number, kinds = HISTORY): Promise<void> {
    const { site, random } = this;
    for (let left = random.between(0, countMax); left > 0; left -= 1) {
      const kind = random.pick(kinds);
      const change = this.changes.begin(kind, this.#groupFor(kind));
      const result = change && (await site.driver.drive(attempt(change)));
      if (result instanceof RailkvError) this.story.tell(`that change ends with ${result.reason}`);
      await site.wait(random.between(100, 1_000));
    }
  }

  #groupFor(kind: ChangeKind): GroupMeta {
    const placement = newestMetas(this.site.cluster).get(PLACEMENT_GROUP);
    const isPlacement = (kind === 'election' || kind === 'move') && this.random.chance(0.25);
    return (isPlacement ? placement : undefined) ?? this.random.pick(this.changes.mainGroups());
  }

  /** Plays everything up to the moment of the loss. */
  async approach(): Promise<void> {
    const { site, story, random } = this;
    const { cluster } = site;
    const first = random.pick(this.changes.mainGroups());
    this.#target = first.group;
    const survivor = cluster.node(random.pick(first.members).node);
    this.#survivor = survivor;
    const absence = random.pick(ABSENCES);
    story.count(`survivor: ${absence}`);
    story.tell(`the survivor ${survivor.id} is ${absence}`);
    if (absence.startsWith('down')) {
      this.#kept = survivor.replicas().map(({ group }) => group);
      survivor.kill();
      await site.wait(random.between(1_500, 3_000));
      await this.change(4);
      if (random.chance(0.3)) await this.change(4, ['election']);
    }
    if (absence === 'down for three days') {
      cluster.time.skipTo(cluster.time.nowMs + THREE_DAYS_MS);
      await site.wait(random.between(1_000, 8_000));
    }
    if (absence === 'cut off') {
      cluster.network.isolate(survivor.id, site.ids);
      await site.wait(random.between(20, 2_500));
    }
    this.buyers.browse();
    await site.wait(50);
    await this.#reachMoment();
  }

  #beginAny(): { kind: ChangeKind; meta: GroupMeta; change: Promise<unknown> } | undefined {
    for (const kind of this.random.shuffled(MOMENTS)) {
      const meta = this.#groupFor(kind);
      const change = this.changes.begin(kind, meta);
      if (change !== undefined) return { kind, meta, change };
    }
    return undefined;
  }

  async #reachMoment(): Promise<void> {
    const { site, story, random } = this;
    const { time } = site.cluster;
    const begun = random.chance(0.93) ? this.#beginAny() : undefined;
    if (begun === undefined) return story.count('moment: ordinary sales');
    const { kind, meta, change } = begun;
    if (meta.group !== PLACEMENT_GROUP && random.chance(0.8)) this.#target = meta.group;
    let hasEnded = false;
    story.spawn(attempt(change).finally(() => (hasEnded = true)));
    const syncs = this.#syncs + random.between(1, SYNCS[kind]);
    await time.runUntil(time.nowMs + 3_000, () => this.#syncs >= syncs);
    story.count(`moment: ${kind}, ${hasEnded ? 'just ended' : 'in progress'}`);
  }

  /** Destroys the disks of the target group apart from one or two, and often those of group 0 too. */
  async strike(): Promise<void> {
    const { site, story, random } = this;
    const { cluster } = site;
    const victims = this.#victims();
    const driver = this.#nodesOf(PLACEMENT_GROUP);
    const isDriverLost = 2 * driver.filter((node) => victims.includes(node)).length >= driver.length;
    story.count(`loss: ${isDriverLost ? 'with' : 'without'} the quorum of group 0`);
    const pauseMs = random.pick([0, 0, 0, 5, 300]);
    for (const node of victims) {
      this.destroy(node);
      if (pauseMs > 0) await site.wait(random.between(0, pauseMs));
    }
    cluster.network.heal();
  }

  destroy(node: SimNode): void {
    this.story.tell(`the disk of ${node.id} is lost`);
    node.lost = true;
    if (node.up) node.kill('its disk is lost');
  }

  #nodesOf(group: number): SimNode[] {
    const { cluster } = this.site;
    const members = newestMetas(cluster).get(group)?.members ?? [];
    return this.site.intact.filter(({ id }) => members.some(({ node }) => node === id));
  }

  #victims(): SimNode[] {
    const { site, random } = this;
    const survivor = this.#survivor;
    const has = (node: SimNode, group: number): boolean =>
      node === survivor && !node.up ? this.#kept.includes(group) : node.replica(group) !== undefined;
    const others = (group: number): SimNode[] =>
      random.shuffled(this.#nodesOf(group).filter((node) => node !== survivor));
    const own = others(this.#target);
    const wanted = new Set([
      ...own.slice(own.length > 3 && random.chance(0.6) ? 1 : 0),
      ...(random.chance(0.35) ? others(PLACEMENT_GROUP) : []),
    ]);
    // Some replica of group 0 always survives. Another group is allowed to lose all its replicas only now and then.
    const groups = [...newestMetas(site.cluster).keys()].filter(
      (group) => group === PLACEMENT_GROUP || (has(survivor, group) === false && random.chance(0.5)),
    );
    const victims: SimNode[] = [];
    for (const node of wanted) {
      const left = site.intact.filter((each) => each !== node && !victims.includes(each));
      const isLast = (group: number): boolean => has(node, group) && !left.some((each) => has(each, group));
      if (!groups.some(isLast)) victims.push(node);
    }
    return victims;
  }
}
