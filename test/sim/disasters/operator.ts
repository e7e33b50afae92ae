/** An operator who knows which machines are destroyed, and otherwise follows only `railkv status` and the manual. */
import { needsAttention } from '../../../src/health/problems.js';
import type { Step } from '../../../src/health/step.js';
import { RailkvError } from '../../../src/proto/errors.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Buyers } from './buyers.js';
import type { Ledger } from './ledger.js';
import type { LostQuorum } from './lost-quorum.js';
import type { NewCluster } from './new-cluster.js';
import type { SalesStop } from './sales-stop.js';
import type { SecondLoss } from './second-loss.js';
import type { Site } from './site.js';
import { attempt, type Story } from './story.js';
import { importRuns } from './timetable.js';

interface Problem {
  readonly kind: string;
  readonly subject: string;
  readonly message: string;
  readonly step?: Step;
}

/** The operator waits this long between two looks at the status. */
const LOOK_MS = 4_000;
const LOOKS_MAX = 45;
/** The operator gives the cluster up only if the status has asked for that this often in a row. */
const RESTORE_LOOKS = 3;

export interface OperatorParts {
  readonly site: Site;
  readonly ledger: Ledger;
  readonly buyers: Buyers;
  readonly lostQuorum: LostQuorum;
  readonly newCluster: NewCluster;
  readonly salesStop: SalesStop;
  readonly secondLoss: SecondLoss;
  readonly story: Story;
  readonly random: SeededRandom;
}

export class Operator {
  #isReconciled = false;
  /** Whether a restore had too few nodes for the wanted replicas. */
  #isWeakened = false;
  #restoreLooks = 0;
  #lastProblems = '';
  #lastMessage = '';
  #complaint = '';

  /**
   * @param upToDateMs the time before which every node was up to date
   * @param nodes the number of nodes that the cluster is to have again
   */
  constructor(
    private readonly parts: OperatorParts,
    private readonly upToDateMs: number,
    private readonly nodes: number,
  ) {}

  /** Works until the status names no step, the recovery is verified and the payments are reconciled or the sale is resumed. */
  async restoreService(): Promise<void> {
    const { site, lostQuorum, story } = this.parts;
    for (let looks = 0; looks < LOOKS_MAX; looks += 1) {
      const isSettled = this.parts.secondLoss.isSettled;
      const steps = await this.#look();
      const recovery = steps.find(({ action }) => action === 'recover');
      const gone = steps.flatMap((step) => (step.action === 'restore' ? [step.group] : []));
      this.#restoreLooks = gone.length > 0 && recovery === undefined ? this.#restoreLooks + 1 : 0;
      if (recovery !== undefined) {
        this.#isReconciled = false;
        await this.#giveUp(await lostQuorum.recover(recovery.nodes));
      } else if (this.#restoreLooks >= RESTORE_LOOKS) await this.#giveUp(gone);
      else if (gone.length === 0 && (await this.#finish(steps)) && isSettled) return await this.#import();
      await site.wait(LOOK_MS);
    }
    story.fail(
      'ManualLeadsOut',
      `after ${LOOKS_MAX} looks, the status says: ${this.#lastMessage}\n  last failures: ${lostQuorum.complaint} ${this.#complaint}`,
    );
  }

  /** Returns the step of each problem, or its alternative if the step needs a destroyed machine. */
  async #look(): Promise<Step[]> {
    const { site, story } = this.parts;
    const { json } = await site.cli<{ problems: Problem[] }>('status');
    if (json.error !== undefined) story.fail('ManualLeadsOut', `the status fails: ${json.error.message}`);
    const possible = (step: Step): Step =>
      step.otherwise !== undefined && !site.intact.some(({ id }) => step.nodes.includes(id))
        ? possible(step.otherwise)
        : step;
    const problems = (json.problems ?? []).flatMap((problem) =>
      needsAttention(problem) && problem.step ? [{ ...problem, step: possible(problem.step) }] : [],
    );
    const text = problems
      .map(({ kind, subject, step }) => `${kind} (${subject}): ${step.action} ${step.nodes.join()}`.trim())
      .join('; ');
    if (text !== this.#lastProblems) story.tell(`status: ${text || 'no step'}`);
    this.#lastProblems = text;
    this.#lastMessage = problems[0]?.message ?? 'nothing';
    return problems.map(({ step }) => step);
  }

  /** Makes a new cluster if any group is gone. */
  async #giveUp(gone: readonly number[]): Promise<void> {
    const { ledger, story, newCluster, lostQuorum } = this.parts;
    if (gone.length === 0) return;
    story.tell(`groups ${gone.join(', ')} are gone`);
    for (const group of gone) {
      const keeper = ledger.keeperOf(group);
      if (keeper !== undefined)
        story.fail('NoNeedlessRestore', `group ${group} is called gone, but group ${keeper} has its keys`);
    }
    await newCluster.fromSurvivors(this.upToDateMs);
    lostQuorum.abandon();
    this.#isWeakened = this.parts.site.intact.length < this.nodes;
    this.#isReconciled = false;
  }

  /** Steps 4 and 5 of "Lost quorum". @returns whether nothing is left to do */
  async #finish(steps: readonly Step[]): Promise<boolean> {
    const { site, lostQuorum } = this.parts;
    const isVerified = await lostQuorum.verify();
    const isHealthy = isVerified && steps.length === 0;
    if (isVerified && site.takesPayments && !this.#isReconciled) await this.#reconcile(isHealthy);
    if (isVerified && steps.some(({ action }) => action === 'resume-sales') && !site.takesPayments)
      await this.#resumeSales();
    const dead = steps.flatMap(({ action, nodes }) => (action === 'declare-lost' ? nodes : []));
    for (const id of new Set(dead)) {
      if (site.intact.some((node) => node.id === id))
        this.parts.story.fail('ManualLeadsOut', `the status gives up ${id}, which works`);
      const { code, text } = await site.cli('node', 'decommission', id, '--lost', '--yes', '--no-wait');
      if (code !== 0) this.#complaint = text;
    }
    const isComplete = await this.#addNodes();
    if (isComplete && this.#isWeakened) {
      const { code, text } = await site.cli(
        ...'replication set 3 --ack-quorum 2 --all --yes --no-wait'.split(' '),
      );
      this.#isWeakened = code !== 0;
      if (code !== 0) this.#complaint = text;
      return false;
    }
    return isHealthy && isComplete && (!site.takesPayments || this.#isReconciled);
  }

  /** @param acceptsDifferences whether the remaining differences are left open, because no group can be their cause any more */
  async #reconcile(acceptsDifferences: boolean): Promise<void> {
    const { site, newCluster, random } = this.parts;
    const former = newCluster.formerly.at(-1);
    const args = [
      ...['payments', 'reconcile', '--yes', '--single-copy'],
      ...(former === undefined ? [] : ['--former-gone', former]),
      ...(random.chance(0.5) ? ['--last', '1h'] : []),
    ];
    this.parts.salesStop.end();
    let { code, text } = await site.cli(...args);
    if (code !== 0 && text.includes('--no-archive'))
      ({ code, text } = await site.cli(...args, '--no-archive'));
    this.#isReconciled = code === 0 || (code === 5 && acceptsDifferences);
    if (code !== 0) this.#complaint = text;
  }

  async #resumeSales(): Promise<void> {
    const { site, salesStop, story } = this.parts;
    story.count('the sale is resumed without payments');
    salesStop.end();
    const { code, text } = await site.cli(
      'payments',
      'resume-sales',
      '--single-copy',
      '--reason',
      'no records',
    );
    if (code !== 0) this.#complaint = text;
  }

  /** Joins a replacement for each lost machine. @returns whether none was missing */
  async #addNodes(): Promise<boolean> {
    const { site, story } = this.parts;
    if (site.intact.length >= this.nodes) return true;
    const client = await site.connect('operator');
    while (site.intact.length < this.nodes) {
      const result = await site.driver.drive(attempt(site.join(client)));
      story.tell(`${site.ids.at(-1)} ${result instanceof RailkvError ? `gets ${result.reason}` : 'joins'}`);
      if (result instanceof RailkvError) break;
    }
    await site.driver.drive(client.close());
    return false;
  }

  /** Repeats the import, because the cluster may have forgotten the newest lines. */
  async #import(): Promise<void> {
    const { site, buyers } = this.parts;
    const client = await site.connect('operator');
    await site.eventually('LaterCommandsWork', 30_000, async () => {
      const result = await site.driver.drive(attempt(importRuns(client, buyers.runs)));
      return result instanceof RailkvError
        ? `the import gets ${result.reason}: ${result.message}`
        : undefined;
    });
    await site.driver.drive(client.close());
  }
}
