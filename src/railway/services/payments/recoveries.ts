/** Reads what recoveries from a lost quorum may have lost, and records that their payments are reconciled. */

import {
  endLosses,
  type LossSurvey,
  recoveryRecords,
  resumedName,
  resumeRecovered,
  surveyLosses,
  type Timing,
} from '../../../client/admin/possible-losses.js';
import type { RailkvClient } from '../../../client/index.js';
import type { Clock } from '../../../env/env.js';
import { sleep } from '../../../env/sleep.js';
import type { RecoveredRange } from './lost-period.js';

export interface Recovered extends LossSurvey {
  readonly losses: readonly RecoveredRange[];
}

/** Names the record of the time at which possible losses were last compared with the payments. */
const comparedName = (clusterId: string): string => `${clusterId}/compared`;

export class Recoveries {
  /** Whether the last survey found a possible loss. */
  hasLosses = false;
  readonly #timing: Timing;

  constructor(
    private readonly railkv: Pick<RailkvClient, 'cluster' | 'kv'>,
    clock: Clock,
  ) {
    this.#timing = {
      now: () => clock.wallMs(),
      pause: (ms) => sleep(clock, ms),
    };
  }

  async survey(): Promise<Recovered> {
    const survey = await surveyLosses(this.railkv);
    this.hasLosses = survey.losses.length > 0;
    const times = survey.losses.some(({ resumed }) => resumed)
      ? await recoveryRecords(this.railkv.kv).all()
      : undefined;
    const losses = survey.losses.map((loss) => ({
      ...loss,
      untilMs: loss.resumed ? (times?.get(resumedName(survey.clusterId, loss.recoveryEpoch)) ?? 0) : Infinity,
    }));
    return { ...survey, losses };
  }

  /**
   * Whether a search for orphans is due, because a recovered group may have lost one end of a link. The epoch counts too, because a
   * recovery by release 0.8 leaves no possible loss.
   */
  async needsSearch({ clusterId, recoveryEpoch, losses }: Recovered): Promise<boolean> {
    return losses.length > 0 || recoveryEpoch > ((await recoveryRecords(this.railkv.kv).get(clusterId)) ?? 0);
  }

  /**
   * Lets the groups sell after a complete pass.
   * @param recovered A survey from before that pass.
   * @param needsArchive Keeps the losses, because another pass must know them to refund the orders that are not archived.
   * @returns whether the losses were removed
   */
  async noteCompared(recovered: Recovered, needsArchive: boolean, singleCopy: boolean): Promise<boolean> {
    await recoveryRecords(this.railkv.kv).put(recovered.clusterId, recovered.recoveryEpoch);
    if (recovered.losses.length > 0)
      await recoveryRecords(this.railkv.kv).put(comparedName(recovered.clusterId), this.#timing.now());
    const left = await endLosses(
      this.railkv,
      recovered,
      { reconciled: !needsArchive, singleCopy },
      this.#timing,
    );
    return !needsArchive && left.length === 0;
  }

  /** Returns when the last possible loss was reconciled. It is infinite while one is not. */
  async lostUntilMs(): Promise<number | undefined> {
    const { clusterId, losses } = await surveyLosses(this.railkv);
    return losses.length > 0 ? Infinity : await recoveryRecords(this.railkv.kv).get(comparedName(clusterId));
  }

  /** @returns false if no group has a possible loss */
  resumeSales(singleCopy: boolean): Promise<boolean> {
    return resumeRecovered(this.railkv, this.#timing, singleCopy);
  }
}
