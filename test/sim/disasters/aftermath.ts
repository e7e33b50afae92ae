/** Checks that the running clients continue after a disaster, and that the result is an ordinary cluster. */
import { type RailkvClient, RailkvError, type RunKey } from '../../../src/client/index.js';
import { PLACEMENT_GROUP } from '../../../src/proto/keys.js';
import { apart, differing } from '../convergence.js';
import { newestMetas } from '../members.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Buyers } from './buyers.js';
import type { ChangeKind, Changes } from './changes.js';
import type { Site } from './site.js';
import { attempt, type Story } from './story.js';

const CONTINUED_WITHIN_MS = 20_000;
const REPAIRED_WITHIN_MS = 120_000;
const VOTERS_MIN = 3;
const LATER_CHANGES: readonly ChangeKind[] = ['split', 'move', 'change of the ack quorum', 'new line'];

export class Aftermath {
  constructor(
    private readonly site: Site,
    private readonly buyers: Buyers,
    private readonly changes: Changes,
    private readonly story: Story,
    private readonly random: SeededRandom,
  ) {}

  /** ClientsContinue: each client reads every run in its session, buys a ticket for it, and reads that back. */
  async checkClients(property = 'ClientsContinue'): Promise<void> {
    const { site, buyers } = this;
    let left = buyers.clients.flatMap((client) => buyers.runs.map((run) => ({ client, run })));
    await site.eventually(property, CONTINUED_WITHIN_MS, async () => {
      const results = await site.driver.drive(
        Promise.all(left.map(({ client, run }) => attempt(this.#use(client, run)))),
      );
      left = left.filter((_, at) => results[at] !== undefined);
      const error = results.find((result) => result instanceof RailkvError);
      return error && `a client of ${left[0]?.run.train} gets ${error.reason}: ${error.message}`;
    });
  }

  async #use(client: RailkvClient, run: RunKey): Promise<void> {
    const options = { read: 'session', timeoutMs: 3_000 } as const;
    await client.tickets.run(run, options);
    const { reference, buyer } = await this.buyers.buy(client, run);
    await client.tickets.order(reference, { ...options, buyer });
  }

  /** RedundancyReturns: every group gets its voters and its ack quorum back, on nodes that run. */
  async checkRedundancy(): Promise<void> {
    const { site, changes } = this;
    await site.eventually('RedundancyReturns', REPAIRED_WITHIN_MS, () => {
      for (const { group, members, configuration } of newestMetas(site.cluster).values()) {
        const { voters, ackQuorum } = configuration;
        const nodes = members.map(({ node }) => node);
        const isWhole = nodes.every((id) => site.intact.some((node) => node.id === id));
        const ackQuorumMin = group === PLACEMENT_GROUP ? 2 : Math.min(2, changes.ackQuorumMin);
        if (!isWhole || voters.length < VOTERS_MIN || ackQuorum < ackQuorumMin)
          return `group ${group} has ${voters.length} voters and the ack quorum ${ackQuorum}, on ${nodes.join(', ')}`;
      }
      return undefined;
    });
  }

  /** LaterCommandsWork. A change is repeated, because the placement driver may be moving the same group. */
  async checkCommands(): Promise<void> {
    const { site, changes, random } = this;
    for (const kind of random.shuffled(LATER_CHANGES).slice(0, 2))
      await site.eventually('LaterCommandsWork', 60_000, async () => {
        const change = changes.begin(kind, random.pick(changes.mainGroups()));
        const result = change && (await site.driver.drive(attempt(change)));
        return result instanceof RailkvError
          ? `a ${kind} gets ${result.reason}: ${result.message}`
          : undefined;
      });
  }

  /** RestartIsSurvived: all nodes lose power at once. */
  async checkRestart(): Promise<void> {
    this.story.tell('all nodes lose power');
    this.site.cluster.shutDown();
    await this.site.startAll();
    await this.site.wait(3_000);
    await this.checkClients('RestartIsSurvived');
  }

  /** ReplicasAgree: the replicas of each group are identical, group 0 describes them correctly, and no others are left. */
  async checkReplicas(): Promise<void> {
    const { cluster } = this.site;
    await this.site.eventually(
      'ReplicasAgree',
      REPAIRED_WITHIN_MS,
      () => apart(cluster) ?? differing(cluster),
    );
  }
}
