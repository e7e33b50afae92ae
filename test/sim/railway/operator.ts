/** The railway's operator, who knows what happened to the trains, and enters it through the CLI. */

import { join } from 'node:path';
import { plainKey, runKey } from '../../../src/proto/keys.js';
import type { SeededRandom } from '../seeded-random.js';
import type { Diary } from './diary.js';
import { WINDOW_DAYS } from './follower.js';
import type { Installation } from './installation.js';
import { keptTickets, type Passengers, type Purchase } from './passengers.js';
import { COACH_SEATS, type Journey, MINUTE_MS } from './trains.js';

const HOLD_MS = 30 * MINUTE_MS;

export interface Paths {
  readonly feed: string;
  readonly layout: string;
  readonly archive: string;
  readonly snapshots: string;
}

export class Operator {
  #snapshot: { readonly directory: string; readonly atMs: number } | undefined;
  /** The trains that have lost a coach since the snapshot. */
  #shortened: Journey[] = [];
  #hasArchive = false;

  constructor(
    private readonly site: Installation,
    private readonly paths: Paths,
    private readonly passengers: Passengers,
    private readonly diary: Diary,
  ) {}

  /** Imports the feed, and confirms the changes if they exceed the limit for automation. */
  async import(): Promise<void> {
    const { feed, layout } = this.paths;
    const days = String(WINDOW_DAYS + 1);
    const args = [
      'timetable',
      'import',
      feed,
      '--from',
      'today',
      '--days',
      days,
      '--layout',
      layout,
      '--amend',
      '--yes',
    ];
    const { code, json } = await this.site.cli(args, [0, 1, 2]);
    if (code === 0) return;
    // After a restore, a train that has run today may still have its former times, and no import can change them.
    const { amend, ambiguous } = json as { amend?: { skipped: { why: string }[] }; ambiguous?: unknown[] };
    const whys = new Set(amend?.skipped.map(({ why }) => why));
    if (whys.size === 1 && whys.has('it has departed') && ambiguous?.length === 0) return;
    const runs = (json as { error?: { metadata?: { runs?: string } } }).error?.metadata?.runs;
    if (runs !== undefined) this.diary.count('confirmation by a person', `${runs} runs`);
    await this.site.cli(runs === undefined ? args : [...args, '--confirm-cancel', runs]);
  }

  /**
   * Runs `railkv run cancel` or `railkv run amend`.
   * @param sinceMs when the change took effect, if the operator says so
   */
  async change(
    journey: Journey,
    [command = '', ...flags]: readonly string[],
    sinceMs?: number,
  ): Promise<void> {
    const { line = '', train = '', date = '' } = journey.run ?? {};
    const since =
      sinceMs === undefined ? [] : ['--since', `${Math.ceil((this.site.nowMs - sinceMs) / MINUTE_MS)}m`];
    const run = ['--line', line, '--train', train, '--date', date, '--other-day'];
    const args = async (): Promise<string[]> => {
      const base = flags.some((flag) => flag.startsWith('--shift'))
        ? await this.#baseVersion(line, train, date)
        : [];
      return ['run', command, ...run, ...flags, ...since, ...base, '--reason', 'Fault', '--yes'];
    };
    const { code, json } = await this.site.cli(await args(), [0, 1]);
    if (code === 0) return;
    // An import may have amended the run a moment ago, or the train is due to have left. The operator then follows the error's advice, once.
    const { error } = json as { error?: { reason: string } };
    if (error?.reason === 'RUN_CHANGING') await this.site.driver.sleep(5_000);
    const asksSince = error?.reason === 'INVALID_AMENDMENT';
    await this.site.cli([...(await args()), ...(asksSince ? ['--since', 'now'] : [])]);
  }

  async #baseVersion(line: string, train: string, date: string): Promise<string[]> {
    const show = ['timetable', 'show', train, '--line', line, '--date', date, '--read', 'linearizable'];
    const { json } = await this.site.cli(show);
    return ['--base-version', String((json as { planVersion: number }).planVersion)];
  }

  /**
   * Removes a coach before the departure. A paid order may lose its seats only if the other coach cannot seat everybody who has paid,
   * beside the holds that it has already.
   */
  async removeCoach(journey: Journey, coach: number): Promise<void> {
    if (journey.run === undefined) await this.passengers.find(journey);
    journey.missingCoach = coach;
    this.#shortened.push(journey);
    const needsSeat = ({ isPaying, placedMs, coaches }: Purchase): boolean =>
      isPaying === true || (this.site.nowMs - placedMs < HOLD_MS && coaches.some((each) => each !== coach));
    const seated = this.passengers.on(journey).filter(needsSeat);
    for (const purchase of seated) {
      const sharing = seated.filter(({ from, to }) => from < purchase.to && purchase.from < to);
      const isFull =
        sharing.flatMap((each) => (each.isRewound ? each.passengers : keptTickets(each))).length >
        COACH_SEATS;
      if (isFull && purchase.coaches.includes(coach)) purchase.mayBeDisplaced = true;
    }
    this.diary.count('removed coach', journey.name);
    await this.change(journey, ['amend', '--remove-coach', String(coach)]);
  }

  /** Splits a line at a train, or the plain keys among the buyers' lists. */
  async split(journey: Journey, random: SeededRandom): Promise<void> {
    const { cluster } = this.site.railkv;
    const { run } = journey;
    const key =
      run !== undefined && random.chance(0.6)
        ? runKey(run.line, run.train, run.date)
        : plainKey(`railkv/orders/buyer${random.between(2, 8)}`);
    const [route] = await cluster.routes({ keys: [key] });
    if (route === undefined || Buffer.from(route.range.start).equals(key)) return;
    await cluster.changeGroup(route.group, { kind: 'split', key });
    await this.site.driver.sleep(2_000); // Routes show a split only some time after it is done.
    this.diary.count('split', `group ${route.group}`);
  }

  async archive(): Promise<void> {
    const { json } = await this.site.cli([
      'archive',
      this.paths.archive,
      '--single-copy',
      '--keep',
      '2d',
      '--with-passengers',
    ]);
    this.#hasArchive ||= (json as { files: number }).files > 0;
  }

  async saveSnapshot(): Promise<void> {
    const directory = join(this.paths.snapshots, String(this.site.nowMs));
    await this.site.cli(['snapshot', 'save', directory]);
    this.#snapshot = { directory, atMs: this.site.nowMs };
    this.#shortened = [];
  }

  /** Loses the cluster, and follows the procedure of docs/backup.md with the latest snapshot. */
  async restore(importFeed: () => Promise<void>): Promise<void> {
    const { site, diary } = this;
    if (this.#snapshot === undefined) return;
    const { directory, atMs } = this.#snapshot;
    diary.count('restore', `to ${new Date(atMs).toISOString()}`);
    for (const purchase of this.passengers.purchases.filter((each) => !each.isLost && !each.isArchived)) {
      const { reference, placedMs, soldMs = 0, returned } = purchase;
      const lostRefunds = new Set([...returned.values()].filter((returnedMs) => returnedMs > atMs));
      const losesArchivedSale = purchase.booking.some((each) => each.isArchived && (each.soldMs ?? 0) > atMs);
      if (placedMs > atMs) purchase.isLost = true;
      else if ((purchase.transferredMs ?? 0) > atMs) {
        diary.count('change lost in a restore', reference);
        purchase.isRewound = true;
      } else if (
        purchase.kind === 'choice' &&
        (!purchase.isOver || losesArchivedSale) &&
        !purchase.booking.some((each) => (each.soldMs ?? atMs) < atMs)
      ) {
        diary.count('waiter restored', reference);
        purchase.isRewound = true;
      }
      if (soldMs > atMs) {
        diary.count('sale lost in a restore', reference);
        purchase.soldMs = undefined;
      } else if (lostRefunds.size > 0) {
        diary.count('refund lost in a restore', reference);
        if (keptTickets(purchase).length > 0 || lostRefunds.size > 1) purchase.isRefundUnclear = true;
      }
    }
    await site.restore(directory);
    await site.restartServices();
    const archive = this.#hasArchive ? ['--archive', this.paths.archive] : ['--no-archive'];
    const { code, json } = await site.cli(['payments', 'reconcile', ...archive], [0, 5]);
    if (code !== 0) diary.note(JSON.stringify(json));
    await site.cli(['timetable', 'release']);
    await importFeed();
    for (const journey of this.#shortened.splice(0))
      if (journey.plannedDepartureMs(0) > site.nowMs && !journey.isWithdrawn)
        await this.removeCoach(journey, journey.missingCoach ?? 0);
  }
}
