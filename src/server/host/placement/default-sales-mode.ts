/**
 * Decides the sales mode of a cluster in which none has been chosen. It stays `open` until a notification service connects, and is then
 * `notify`, unless a node's cluster file or an operator has asked for `open`. The leader of group 0 decides, so the rule also holds for a
 * service of the previous release, and for a railway's own consumer of the outbox.
 */
import { describe } from '../../../env/describe.js';
import type { pb } from '../../../proto/index.js';
import { type SalesMode, salesToWire } from '../../../proto/placement-names.js';
import { LEVEL_OF } from '../../../proto/versions.js';
import { OPEN_MODE_KEY } from '../../../rules/cluster/open-mode.js';
import type { LatestReports } from '../../../shard/driver/reports.js';
import type { PlacementMachine } from '../../../shard/placement-machine.js';
import { hasChosenMode } from '../../../shard/placement-settings.js';
import type { NodeView } from '../node-view.js';
import type { Consumers } from '../outbox/consumers.js';
import type { HasKey } from './level-raiser.js';

const READ_MS = 3_000;

export interface NotifyingNode extends Pick<NodeView, 'env' | 'liveness'> {
  readonly outbox: { readonly consumers: Pick<Consumers, 'all'> };
}

export class DefaultSalesMode {
  /** Whether an operator chose `open` before the level rose. It is undefined until the key has been read. */
  #wasChosen: boolean | undefined;
  #nextReadMs = 0;

  constructor(
    private readonly node: NotifyingNode,
    private readonly reports: Pick<LatestReports, 'node'>,
    private readonly hasKey: HasKey,
  ) {}

  /** Called in each round of scheduling decisions. */
  command(machine: PlacementMachine): pb.PlacementCommand.$Properties | undefined {
    const mode = this.#decide(machine);
    return mode && { defaultSalesMode: salesToWire(mode) };
  }

  #decide({ view, settings }: PlacementMachine): SalesMode | undefined {
    if (view.level < LEVEL_OF.safeSales || hasChosenMode(settings)) return undefined;
    const { liveness, outbox } = this.node;
    const reports = view
      .nodes()
      .filter(({ node, state }) => state !== 'removed' && liveness.isReachable(node))
      .map(({ node }) => this.reports.node(node)?.report);
    if (reports.some((report) => report?.salesOpen)) return 'open';
    const notifies = outbox.consumers.all.values().some((consumer) => consumer.subscribesTo('messages'));
    if (!notifies || reports.includes(undefined)) return undefined;
    if (this.#wasChosen !== undefined) return this.#wasChosen ? 'open' : 'notify';
    void this.#read();
    return undefined;
  }

  async #read(): Promise<void> {
    const { clock, log } = this.node.env;
    if (clock.monotonicMs() < this.#nextReadMs) return;
    this.#nextReadMs = clock.monotonicMs() + READ_MS;
    try {
      this.#wasChosen = await this.hasKey(OPEN_MODE_KEY, clock.wallMs() + READ_MS);
    } catch (error) {
      log.debug({ error: describe(error) }, 'the choice of the sales mode could not be read');
    }
  }
}
