/** Loses a line's disks around a split, and recovers it through the CLI or as release 0.8 did. */
import { join } from 'node:path';
import { expect } from 'vitest';
import type { RailkvClient } from '../../src/client/index.js';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import { replicaId } from '../../src/raft/ids.js';
import { encodeConfChange } from '../../src/server/host/replica/raft-codec.js';
import { changeGroup, move } from '../sim/change-group.js';
import type { Cluster, ClusterOptions, SimNode } from '../sim/cluster.js';
import { runOn, type Setup } from '../sim/site/cli.js';
import { at, connect, onSale, runOf } from '../sim/split-world.js';

export class SplitDisaster {
  readonly file = join(temporaryFolder(), 'plan.json');
  #passengers = 0;

  private constructor(
    readonly cluster: Cluster,
    readonly parent: number,
    /** A client that keeps running. */
    readonly app: RailkvClient,
    /** The line's replicas: two that will be lost, beginning with the leader, and the survivor. */
    readonly doomed: readonly [SimNode, SimNode],
    readonly survivor: SimNode,
  ) {}

  static async start(options: Partial<ClusterOptions> = {}): Promise<SplitDisaster> {
    const { cluster, group } = await onSale({ nodes: 5, ...options });
    const app = await connect(cluster, 'app');
    const leader = await cluster.waitForLeader(group);
    const [second, survivor] = cluster.live().filter((node) => node !== leader && node.replica(group));
    return new SplitDisaster(cluster, group, app, [leader, second!], survivor!);
  }

  get lost(): string {
    return this.doomed.map(({ id }) => id).join(',');
  }

  /** @returns the order's reference and its seat */
  async buy(train: string, client = this.app): Promise<{ reference: string; seat: string }> {
    const offer = { run: runOf(train), from: { station: 'VNP', stop: 0 }, to: { station: 'AOH', stop: 3 } };
    const bought = client.tickets.buy({ offer, class: 'second', passengers: [`p${this.#passengers++}`] });
    const { reference, tickets } = await this.cluster.finish(bought);
    return { reference, seat: `${tickets[0]?.coach}-${tickets[0]?.seat}` };
  }

  /** Maintenance mode keeps the balancer from moving its replicas meanwhile. */
  async stopSurvivor(): Promise<void> {
    await this.cli('maintenance on');
    await this.cluster.run(1_000);
    this.survivor.kill();
    await this.cluster.run(3_000);
  }

  /** @param survives Whether the survivor's replica of the child moves to a node that is not lost. */
  async split(train: string, survives: boolean): Promise<number> {
    const { cluster, parent, survivor } = this;
    const child = (await changeGroup(cluster, parent, { splitGroup: { key: at(train) } })).child?.group ?? 0;
    const spare = cluster.live().find((node) => !node.replica(parent));
    if (survives) await changeGroup(cluster, child, move(survivor.id, spare?.id ?? ''));
    await cluster.run(3_000);
    return child;
  }

  async loseDisks(): Promise<void> {
    for (const node of this.doomed) {
      node.kill();
      node.lost = true;
    }
    if (!this.survivor.up) await this.cluster.finish(this.survivor.start());
    await this.cluster.run(5_000);
  }

  cli(line: string, setup?: Setup): ReturnType<typeof runOn> {
    return runOn(
      this.cluster,
      `${line} --cluster ${this.cluster
        .live()
        .map(({ address }) => address)
        .join(',')}`,
      setup,
    );
  }

  /** Plans and applies. @returns the text of the plan, and all that the second command printed */
  async resumeSales(): Promise<void> {
    const { code, err } = await this.cli('payments resume-sales --reason recovered --single-copy');
    expect(code, err).toBe(0);
  }

  async recover(options = ` --lost ${this.lost}`): Promise<{ plan: string; applied: string }> {
    const plan = await this.cli(`recover plan${options} --out ${this.file}`);
    expect(plan, plan.err).toMatchObject({ code: 0 });
    const applied = await this.cli(`recover apply ${this.file} --yes`);
    expect(applied.code, applied.out + applied.err).toBe(0);
    await this.resumeSales();
    return { plan: plan.out, applied: applied.out + applied.err };
  }

  /** Takes a group over with the entry of release 0.8, which keeps the range, its version and the sequence of terms. */
  async takeOverAsBefore(group: number, node: SimNode): Promise<void> {
    const { registry, store, view } = node.running.core;
    const successor = replicaId(1, 1);
    const epoch = { confVersion: (view.group(group)?.epoch.confVersion ?? 0) + 1 };
    const context = { replicas: [{ replicaId: successor, nodeId: node.id }], epoch, recoveryEpoch: 1 };
    const change = encodeConfChange({
      transition: 'recover',
      changes: [{ type: 'addVoter', replica: successor }],
      ackQuorum: 1,
      context: pb.ConfChangeContext.encode(context).finish(),
    });
    await this.cluster.finish(
      registry.close(node.replica(group)!, new RailkvError('NO_LEADER', 'recovering')),
    );
    await this.cluster.finish(
      store.takeOver(group, { epoch: 0, id: 'old', lostNodes: [], successor, change }),
    );
    registry.open(group);
    await this.cluster.waitForLeader(group);
  }

  async decommission(): Promise<void> {
    await this.cli('maintenance off');
    await this.cluster.run(25_000);
    for (const { id } of this.doomed)
      expect((await this.cli(`node decommission ${id} --lost --yes --no-wait`)).code).toBe(0);
    await this.cluster.run(10_000);
  }

  async problems(): Promise<{ kind: string; subject: string; next: string }[]> {
    return JSON.parse((await this.cli('status -o json')).out).problems;
  }

  /** Waits until every group in the routing table has three voters and an ack quorum of 2, and checks that `doctor` agrees. */
  async expectWhole(): Promise<void> {
    const { cluster } = this;
    const isWhole = ({ group }: { group: number }): boolean => {
      const configuration = cluster.leaderOf(group)?.replica(group)?.meta.configuration;
      return configuration?.voters.length === 3 && configuration.ackQuorum === 2;
    };
    await cluster.until(
      () => this.survivor.running.core.view.groups().every(isWhole),
      'redundancy returns',
      120_000,
    );
    await cluster.run(10_000);
    const doctor = await this.cli('doctor');
    expect(doctor.code, doctor.out).toBe(0);
  }
}
