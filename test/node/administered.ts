/** A simulated cluster with one line, and an administrator's SDK client. */

import type { GroupChange } from '../../src/client/admin/change-group-types.js';
import type { RailkvClient } from '../../src/client/index.js';
import { Cluster, type ClusterOptions } from '../sim/cluster.js';
import { lineEntry } from '../sim/sample-commands.js';
import { connect } from '../sim/split-world.js';

export class Administered {
  private constructor(
    readonly cluster: Cluster,
    readonly client: RailkvClient,
    readonly group: number,
  ) {}

  static async start(options: Partial<ClusterOptions>, lines = 1): Promise<Administered> {
    const cluster = await Cluster.start({ seed: 1, ...options });
    const entries = Array.from({ length: lines }, (_, at) => ({ ...lineEntry(), line: `line${at}` }));
    const [group = 0] = await cluster.registerLines(entries);
    await cluster.run(3_000);
    return new Administered(cluster, await connect(cluster, 'admin'), group);
  }

  change(change: GroupChange, options: { readonly wait?: boolean } = {}) {
    return this.cluster.finish(this.client.cluster.changeGroup(this.group, change, options));
  }

  /** The group's configuration according to its leader. */
  meta(group = this.group) {
    return this.cluster.leaderOf(group)?.replica(group)?.meta;
  }

  voters(group = this.group): string[] {
    return (this.meta(group)?.members ?? []).flatMap(({ node, learner }) => (learner ? [] : [node])).sort();
  }

  learners(): string[] {
    return (this.meta()?.members ?? []).flatMap(({ node, learner }) => (learner ? [node] : []));
  }

  leader(group = this.group): string {
    return this.cluster.leaderOf(group)?.id ?? '';
  }

  followers(): string[] {
    return this.voters().filter((node) => node !== this.leader());
  }

  /** The running nodes without a replica of the group. */
  spares(): string[] {
    const members = [...this.voters(), ...this.learners()];
    return this.cluster.live().flatMap(({ id }) => (members.includes(id) ? [] : [id]));
  }

  intent(group = this.group) {
    return this.cluster.leaderOf(0)?.running.core.view.group(group)?.intent;
  }

  /** The results of the group's latest requests, oldest first. */
  results(): string[] {
    return this.intent()?.requests.map(({ result }) => result) ?? [];
  }

  async restart(id: string): Promise<void> {
    this.cluster.node(id).kill();
    await this.start(id);
  }

  start(id: string): Promise<void> {
    return this.cluster.finish(this.cluster.node(id).start());
  }

  fillDisk(id: string): void {
    this.cluster.node(id).running.core.store.freeBytes = async () => 1;
  }
}
