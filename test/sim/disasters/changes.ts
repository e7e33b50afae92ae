/** The changes that an administrator makes before a disaster, and during which it strikes. */

import type { RailkvClient } from '../../../src/client/index.js';
import { sleep } from '../../../src/env/sleep.js';
import { compareKeys, inRange, PLACEMENT_GROUP } from '../../../src/proto/keys.js';
import type { GroupMeta } from '../../../src/store/state/group-meta.js';
import { carriersOf, newestMetas } from '../members.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Buyers } from './buyers.js';
import type { Site } from './site.js';
import type { Story } from './story.js';
import { importRuns, keyOf, laterRun, MAIN_RUNS } from './timetable.js';

export type ChangeKind = 'split' | 'move' | 'election' | 'join' | 'change of the ack quorum' | 'new line';

const CALL = { timeoutMs: 8_000 };

export class Changes {
  /** The lowest ack quorum that any group was asked to have. */
  ackQuorumMin: number;
  #lines = 0;

  constructor(
    private readonly site: Site,
    public client: RailkvClient,
    private readonly buyers: Buyers,
    private readonly story: Story,
    private readonly random: SeededRandom,
  ) {
    this.ackQuorumMin = site.cluster.nodes[0]!.config.defaultAckQuorum;
  }

  /** Returns the groups that have a train of the main line. */
  mainGroups(): GroupMeta[] {
    return [...newestMetas(this.site.cluster).values()]
      .filter((meta) => meta.group !== PLACEMENT_GROUP && keysOf(meta).length > 0)
      .sort((a, b) => a.group - b.group);
  }

  /**
   * Begins a change of a group.
   * @returns a promise that settles at its end, and may reject with a RailkvError; undefined if the change is not possible
   */
  begin(kind: ChangeKind, meta: GroupMeta): Promise<unknown> | undefined {
    switch (kind) {
      case 'split':
        return this.#split(meta);
      case 'move':
        return this.#move(meta);
      case 'election':
        return this.#elect(meta);
      case 'change of the ack quorum':
        return this.#setAckQuorum(meta);
      case 'join':
        this.story.tell(`n${this.site.ids.length + 1} joins`);
        return this.site.join(this.client);
      case 'new line':
        return this.#addLine();
    }
  }

  #split(meta: GroupMeta): Promise<unknown> | undefined {
    const keys = keysOf(meta).slice(1);
    if (keys.length === 0) return undefined;
    const key = this.random.pick(keys);
    const train = MAIN_RUNS.find((run) => compareKeys(keyOf(run), key) === 0)?.train;
    this.story.tell(`group ${meta.group} is split at ${train}`);
    return this.client.cluster.changeGroup(meta.group, { kind: 'split', key }, CALL);
  }

  /** Prefers the replica of a node that is down, as the placement driver does. */
  #move(meta: GroupMeta): Promise<unknown> | undefined {
    const { cluster } = this.site;
    const { voters, free } = carriersOf(cluster, meta);
    const running = free.filter((id) => cluster.node(id).up);
    if (running.length === 0 || voters.length === 0) return undefined;
    const down = voters.find((id) => !cluster.node(id).up);
    const from = down !== undefined && this.random.chance(0.7) ? down : this.random.pick(voters);
    const to = this.random.pick(running);
    this.story.tell(`group ${meta.group} moves from ${from} to ${to}`);
    return this.client.cluster.changeGroup(meta.group, { kind: 'moveReplica', from, to }, CALL);
  }

  /** Hands the leadership over, or restarts the leader's process. */
  #elect(meta: GroupMeta): Promise<unknown> | undefined {
    const { site, story, random } = this;
    const { group } = meta;
    const leader = site.cluster.leaderOf(group);
    const others = carriersOf(site.cluster, meta).voters.filter(
      (id) => id !== leader?.id && site.cluster.node(id).up,
    );
    if (leader === undefined || others.length === 0) return undefined;
    if (random.chance(0.6)) {
      const node = random.pick(others);
      story.tell(`${node} takes over the leadership of group ${group}`);
      return this.client.cluster.changeGroup(group, { kind: 'transferLeader', node }, CALL);
    }
    story.tell(`${leader.id}, the leader of group ${group}, restarts`);
    leader.kill();
    site.start(leader);
    return this.#untilLed(group);
  }

  async #untilLed(group: number): Promise<void> {
    for (let waitedMs = 0; waitedMs < CALL.timeoutMs; waitedMs += 20) {
      if (this.site.cluster.leaderOf(group) !== undefined) return;
      await sleep(this.site.clock, 20);
    }
  }

  #setAckQuorum({ group, configuration }: GroupMeta): Promise<unknown> | undefined {
    const choices = [1, 2, 2, 3, 3].filter(
      (count) => count !== configuration.ackQuorum && count <= configuration.voters.length,
    );
    if (choices.length === 0 || group === PLACEMENT_GROUP) return undefined;
    const ackQuorum = this.random.pick(choices);
    this.ackQuorumMin = Math.min(this.ackQuorumMin, ackQuorum);
    this.story.tell(`group ${group} gets the ack quorum ${ackQuorum}`);
    return this.client.cluster.changeGroup(group, { kind: 'setAckQuorum', ackQuorum }, CALL);
  }

  #addLine(): Promise<unknown> {
    this.#lines += 1;
    const run = laterRun(this.#lines);
    this.story.tell(`the line ${run.line} is imported`);
    this.buyers.runs.push(run);
    return importRuns(this.client, [run]);
  }
}

const keysOf = ({ range }: GroupMeta): Uint8Array[] =>
  MAIN_RUNS.map(keyOf).filter((key) => inRange(key, range.start, range.end));
