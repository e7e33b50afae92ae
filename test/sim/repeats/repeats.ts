/**
 * Callers write with request ids, crash, and repeat their writes up to a day later. Meanwhile leaders die, all nodes restart, groups are
 * split, and replicas move by snapshot. The truth is what the callers were first told, and is never read from the cluster.
 *
 * - RepeatGivesFirstResult: within 24 hours, a repeat has the first result, and other arguments are refused. A generated id has that
 *   result or is expired, at any age.
 * - SettleIsTrue: `settle` agrees with the first result, and a write that it has denied does not run.
 * - CountersAreExact: each counter equals the number of its writes that have run.
 * - RecordsExpire: an idle cluster deletes all records within 26 hours.
 * - ReplicasAgree: no node exits or halts a replica, and the replicas of a group have one digest.
 */
import { type RailkvClient, RailkvError } from '../../../src/client/index.js';
import { inRange, plainKey, runKey } from '../../../src/proto/keys.js';
import { DAY_MS } from '../../../src/rules/dates.js';
import { changeGroup, move } from '../change-group.js';
import type { Cluster } from '../cluster.js';
import { crash } from '../connect-over.js';
import { Scene, type SceneResult } from '../scene.js';
import { connect } from '../split-world.js';
import { trainOnSale } from '../train-on-sale.js';
import { EPOCH_MS } from '../virtual-clock.js';
import { COUNTERS, RUNS, type Write, Writes } from './writes.js';

const MINUTE_MS = 60_000;
const ROUNDS = 8;
const WRITES_PER_ROUND = 40;
const NEVER = 'refused with ABANDONED';

interface Remembered {
  readonly write: Write;
  /** The virtual time at which the first attempt began. */
  readonly sinceMs: number;
  /** The first definite result. */
  result?: string | undefined;
}

export const simulateRepeats = (seed: number): Promise<SceneResult> => new RepeatsScene(seed).run();

class RepeatsScene extends Scene {
  #cluster!: Cluster;
  readonly #writes = new Writes(this.random.fork());
  readonly #remembered: Remembered[] = [];
  readonly #splitKeys = this.random.shuffled([
    ...RUNS.slice(1).map(({ line, train, date }) => runKey(line, train, date)),
    ...COUNTERS.slice(1).map(plainKey),
  ]);
  #exit: string | undefined;

  protected async play(): Promise<void> {
    const { random } = this;
    this.shape = '4 nodes, 3 replicas, ack quorum 2';
    const { cluster } = await trainOnSale(
      { seed: this.seed, nodes: 4, emit: (event) => this.see(event) },
      20,
      RUNS,
    );
    this.cluster = this.#cluster = cluster;
    this.observer = (event) => {
      if (event.kind === 'ended' && event.how === 'exit') this.#exit ??= `${event.node}: ${event.reason}`;
    };
    for (let round = 0; round < ROUNDS; round += 1) {
      await this.#writeAndCrash();
      for (let turns = random.between(1, 2); turns > 0; turns -= 1) await this.#disturb();
      await this.#skip(this.#drawPause());
      await this.#repeat();
    }
    await this.#skip(DAY_MS + 120 * MINUTE_MS);
    await this.#repeat();
    await this.#checkReplicas();
  }

  /** Sends new writes concurrently. The caller may crash meanwhile, and a leader may die, so that some outcomes stay unknown. */
  async #writeAndCrash(): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    const client = await connect(cluster, 'backend');
    const calls: Promise<void>[] = [];
    const killAt = random.between(0, 2 * WRITES_PER_ROUND);
    const victim = random.pick(cluster.nodes);
    for (let at = 0; at < WRITES_PER_ROUND; at += 1) {
      if (at === killAt) victim.kill();
      const { nowMs } = cluster.time;
      const entry: Remembered = { write: this.#writes.next(EPOCH_MS + nowMs), sinceMs: nowMs };
      this.#remembered.push(entry);
      // The caller may store an id, and crash before it sends the write.
      if (random.chance(0.1)) continue;
      const timeoutMs = random.pick([300, 10_000]);
      const remember = (result: string | undefined): void => {
        entry.result = result;
      };
      calls.push(send(client, entry.write, timeoutMs).then(remember));
      await cluster.run(random.between(0, 10));
    }
    const all = Promise.all(calls);
    if (random.chance(0.5)) await cluster.finish(all);
    await cluster.finish(Promise.all([crash(client), all]));
    if (!victim.up) await cluster.finish(victim.start());
    await cluster.run(3_000);
  }

  async #disturb(): Promise<void> {
    const { random } = this;
    const cluster = this.#cluster;
    const key = this.#splitKeys.at(-1)!;
    const what = random.pick(['split', 'split', 'move', 'move', 'power cut', 'restart'] as const);
    this.note(what);
    this.happened(what);
    if (what === 'split') {
      await changeGroup(cluster, await this.#groupOf(key), { splitGroup: { key: this.#splitKeys.pop()! } });
    } else if (what === 'move') {
      const group = await this.#groupOf(random.pick([...this.#splitKeys, key]));
      const [without] = cluster.nodes.filter((node) => node.replica(group) === undefined);
      const from = random.pick(cluster.nodes.filter((node) => node !== without));
      if (without === undefined) return;
      // The placement driver moves replicas too, and the group refuses a change that its own have outdated.
      await changeGroup(cluster, group, move(from.id, without.id))
        .then(() => changeGroup(cluster, group, { transferLeader: { nodeId: without.id } }))
        .catch(unlessRailkv);
    } else {
      for (const node of cluster.nodes)
        if (what === 'restart') await cluster.finish(node.stop());
        else node.kill();
      await cluster.finish(Promise.all(cluster.nodes.map((node) => node.start())));
    }
    await cluster.run(3_000);
  }

  async #groupOf(key: Uint8Array): Promise<number> {
    const find = () =>
      this.#cluster.nodes
        .flatMap((node) => node.replicas())
        .find(
          ({ group, isCurrentLeader, meta: { range } }) =>
            group > 0 && isCurrentLeader && inRange(key, range.start, range.end),
        );
    await this.#cluster.until(() => find() !== undefined, 'the key has a leader');
    return find()!.group;
  }

  /** Some pauses end just before the oldest write that may still be repeated is a day old. */
  #drawPause(): number {
    const oldest = this.#remembered.find((entry) => !entry.write.isGenerated && this.#isRepeatable(entry));
    const leftMs = (oldest?.sinceMs ?? 0) + DAY_MS - this.#cluster.time.nowMs - 2 * MINUTE_MS;
    const pauseMs = this.random.chance(0.3) ? leftMs : this.random.between(2, 9 * 60) * MINUTE_MS;
    // A write whose outcome is unknown must be resolved within its day.
    return Math.max(0, Math.min(pauseMs, DAY_MS - 10 * MINUTE_MS));
  }

  async #skip(ms: number): Promise<void> {
    const cluster = this.#cluster;
    this.note(`${Math.round(ms / MINUTE_MS)} minutes pass`);
    cluster.time.skipTo(cluster.time.nowMs + ms);
    await cluster.run(10_000);
  }

  #isRepeatable({ write, sinceMs }: Remembered): boolean {
    return write.isGenerated || this.#cluster.time.nowMs - sinceMs < DAY_MS - MINUTE_MS;
  }

  /** A new process resolves every unknown outcome, and repeats some of the other writes. */
  async #repeat(): Promise<void> {
    const cluster = this.#cluster;
    const client = await connect(cluster, 'backend');
    const due = this.#remembered.filter(
      (entry) => this.#isRepeatable(entry) && (entry.result === undefined || this.random.chance(0.5)),
    );
    await cluster.finish(Promise.all(due.map((entry) => this.#repeatOne(client, entry, this.random.next()))));
    await cluster.finish(this.#checkCounters(client));
    await cluster.finish(client.close());
  }

  async #repeatOne(client: RailkvClient, entry: Remembered, draw: number): Promise<void> {
    const { write, sinceMs } = entry;
    const hours = Math.floor((this.#cluster.time.nowMs - sinceMs) / (60 * MINUTE_MS));
    const name = `the ${write.kind} ${write.id}, ${hours} hours old,`;
    if (draw < 0.3) await this.#settle(client, entry, name);
    const isOther = draw > 0.9 && entry.result !== undefined && entry.result !== NEVER;
    const result = await send(client, write, 30_000, isOther);
    if (result === undefined)
      this.fail('RepeatGivesFirstResult', `${name} gets no result from a healthy cluster`);
    if (write.isGenerated && result === 'refused with REQUEST_EXPIRED')
      return this.happened('a generated id was refused as expired');
    if (entry.result === undefined) {
      entry.result = result;
      return this.happened('an unknown outcome was resolved by a repeat');
    }
    const expected = isOther ? 'refused with REQUEST_ID_REUSED' : entry.result;
    if (result !== expected)
      this.fail(
        expected === NEVER ? 'SettleIsTrue' : 'RepeatGivesFirstResult',
        `${name} gives "${result}" instead of "${expected}"`,
      );
    this.happened(hours >= 23 ? 'a repeat after 23 hours or more' : 'an earlier repeat');
  }

  async #settle(client: RailkvClient, entry: Remembered, name: string): Promise<void> {
    const outcome = await entry.write.settle(client).catch((error: unknown) => unlessRailkv(error).reason);
    if (outcome === 'REQUEST_EXPIRED' && entry.write.isGenerated) return;
    if (outcome === 'never') {
      entry.result ??= NEVER;
      this.happened('a write was settled as never');
    }
    const { result } = entry;
    if (result === undefined) return;
    const expected = result === NEVER ? 'never' : isRefusal(result) ? 'refused' : 'done';
    if (outcome !== expected)
      this.fail('SettleIsTrue', `${name} gave "${result}", and is settled as ${outcome}`);
  }

  async #checkCounters({ kv }: RailkvClient): Promise<void> {
    const counts = new Map<string, { least: number; most: number }>();
    for (const { write, result } of this.#remembered) {
      if (write.counter === undefined) continue;
      const count = counts.get(write.counter) ?? { least: 0, most: 0 };
      if (result === undefined || !isRefusal(result)) count.most += 1;
      if (result !== undefined && !isRefusal(result)) count.least += 1;
      counts.set(write.counter, count);
    }
    for (const [key, { least, most }] of counts) {
      const value = Number((await kv.get(key, { read: 'linearizable' }))?.text ?? 0);
      if (value < least || value > most)
        this.fail('CountersAreExact', `the counter ${key} is ${value} after ${least} to ${most} writes`);
    }
  }

  async #checkReplicas(): Promise<void> {
    const cluster = this.#cluster;
    await this.#skip(DAY_MS + 120 * MINUTE_MS);
    if (this.#exit !== undefined) this.fail('ReplicasAgree', `a node has exited: ${this.#exit}`);
    const digests = new Map<string, string>();
    for (const node of cluster.nodes) {
      for (const [group, why] of node.damaged())
        this.fail('ReplicasAgree', `${node.id} has halted group ${group}: ${why}`);
      for (const { group } of node.replicas()) {
        const replica = node.running.core.registry.tickets(group)?.replica;
        if (replica === undefined) continue;
        if (replica.isCurrentLeader && replica.machine.state.nextSweepMs !== undefined)
          this.fail('RecordsExpire', `group ${group} still has records, 26 hours after its last command`);
        replica.machine.flush();
        const position = `group ${group} at ${replica.applied.index}`;
        const digest = JSON.stringify(replica.state.digest());
        if ((digests.get(position) ?? digest) !== digest)
          this.fail('ReplicasAgree', `${position} has another digest on ${node.id}`);
        digests.set(position, digest);
      }
    }
  }
}

const isRefusal = (result: string): boolean => result.startsWith('refused');

function unlessRailkv(error: unknown): RailkvError {
  if (error instanceof RailkvError) return error;
  throw error;
}

/** Returns the result of a write, or undefined if the call has failed without a result. */
async function send(
  client: RailkvClient,
  write: Write,
  timeoutMs: number,
  isOther = false,
): Promise<string | undefined> {
  try {
    return await write.send(client, { requestId: write.id, timeoutMs }, isOther);
  } catch (error) {
    const { reason, retry, metadata } = unlessRailkv(error);
    return retry === 'never' && metadata['requestId'] === write.id ? `refused with ${reason}` : undefined;
  }
}
