/**
 * Takes trains of its own through their whole life, with the real archiver, and keeps asking about the orders of those that it has retired.
 * A run can be sealed only two days after its arrival, and a simulation lasts minutes. Each run is therefore sold with times in the
 * future, and then amended to times in the past.
 *
 * The checker `RetiredRuns` judges the log. This workload judges what only a client can see:
 * - RetiredIsRemembered: an acknowledged order is either found or reported as RUN_RETIRED, and never as one that did not happen.
 * - RetiredIsArchived: an order that is reported as RUN_RETIRED by a read is in the archive.
 */

import type { RailkvClient } from '../../../src/client/api.js';
import type { RunKey, RunPlan } from '../../../src/client/types/ticket-types.js';
import type { ArchiveWriter } from '../../../src/ops/backup/archive-files.js';
import { archiveRuns, departedRuns } from '../../../src/ops/backup/archiver.js';
import { addDays, DAY_MS } from '../../../src/rules/dates.js';
import { SEAL_AFTER_MS } from '../../../src/rules/trains/run-limits.js';
import { Actor } from './actor.js';
import { CLASS, LINES, planOf, SEGMENTS, stationOf } from './timetable.js';
import { attempt, pause, reasonOf, untilDone } from './until-done.js';

const OPTIONS = { timeoutMs: 5_000 };
const LINEARIZABLE = { ...OPTIONS, read: 'linearizable' } as const;
/** The names sort before, between and after the keys at which groups are split, so that both halves get retired runs. */
const TRAINS = ['B1', 'H1', 'R1'];
const FIRST_DATE = '2026-11-25';
const RUNS_MAX = 4;
/** A run is first published with times this much later than its final times, which are at least two days ago. */
const LATER_S = (7 * DAY_MS) / 1_000;
const NEVER_HAPPENED = new Set(['never', 'ORDER_NOT_FOUND', 'RUN_NOT_FOUND']);

export class Archivist extends Actor {
  /** The references of the acknowledged orders, and of those in the archive. */
  readonly #sold: string[] = [];
  readonly #archived = new Set<string>();

  protected async run(): Promise<void> {
    const { world, random } = this;
    const client = await world.connect('archivist');
    for (let turn = 0; !this.winding; turn += 1) {
      const run = { line: random.pick(LINES), train: random.pick(TRAINS), date: addDays(FIRST_DATE, turn) };
      if (turn < RUNS_MAX) await this.#operate(client, run);
      await pause(world, random.between(200, 2_000));
      if (turn < 2 * RUNS_MAX) await attempt(this.#archive(client));
      if (this.#sold.length > 0) await this.#ask(client, random.pick(this.#sold));
    }
    for (const reference of this.#sold) await this.#ask(client, reference);
    this.done = true;
  }

  async #operate({ tickets }: RailkvClient, run: RunKey): Promise<void> {
    const { world } = this;
    const past = planOf(run, 2);
    const future: RunPlan = {
      ...past,
      stops: past.stops.map((stop) => ({
        ...stop,
        arrivalS: stop.arrivalS + LATER_S,
        departureS: stop.departureS + LATER_S,
      })),
    };
    await untilDone(world, () => tickets.publish(future, OPTIONS));
    const end = (stop: number) => ({ station: stationOf(stop), stop });
    const request = { offer: { run, from: end(0), to: end(SEGMENTS) }, class: CLASS, ...OPTIONS };
    const buying = ['a', 'b'].map((passenger) =>
      attempt(tickets.buy({ ...request, passengers: [passenger] })),
    );
    for (const order of await Promise.all(buying)) if (order !== undefined) this.#sold.push(order.reference);
    await attempt(tickets.amend({ run, baseVersion: 1, reason: 'ran', stops: past.stops }, OPTIONS));
  }

  async #archive(client: RailkvClient): Promise<void> {
    const writer: ArchiveWriter = {
      prepare: () => Promise.resolve(),
      write: async (_, records) => {
        const references: string[] = [];
        for await (const record of records) if ('order' in record) references.push(record.order.reference);
        // Like a file, a batch counts only once it is complete.
        for (const reference of references) this.#archived.add(reference);
        return 0;
      },
    };
    const batches = await departedRuns(client, this.world.wallMs - SEAL_AFTER_MS, OPTIONS);
    await archiveRuns(client, writer, batches, { withPassengers: false, call: OPTIONS });
  }

  async #ask({ tickets }: RailkvClient, reference: string): Promise<void> {
    const settled = await tickets.settle(reference, OPTIONS).then(({ outcome }) => outcome, reasonOf);
    const read = await tickets.order(reference, LINEARIZABLE).then(({ state }) => state, reasonOf);
    if (NEVER_HAPPENED.has(settled) || NEVER_HAPPENED.has(read))
      this.world.fail(
        'RetiredIsRemembered',
        `${reference} was sold, but its outcome is ${settled} and a read gives ${read}`,
      );
    if (read === 'RUN_RETIRED' && !this.#archived.has(reference))
      this.world.fail('RetiredIsArchived', `${reference} is retired, but the archive does not have it`);
  }
}
