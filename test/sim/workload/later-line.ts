/**
 * Registers a line inside the range of a shared group during the sale, and keeps sending requests for a mistyped line beside it.
 * - OnlyRegisteredLines: a request gets LINE_NOT_FOUND before its line is registered, and never afterwards.
 * - CursorsOutliveNeighbours: the cursor of the new line, which removes no order, stays valid while `Archivist` retires other runs.
 */

import type { RailkvClient } from '../../../src/client/api.js';
import { readFeed } from '../read-feed.js';
import { Actor } from './actor.js';
import { CLASS, LATER_RUN, MISTYPED_LINE, planOf, SEGMENTS, stationOf } from './timetable.js';
import { attempt, pause, reasonOf, untilDone } from './until-done.js';

const OPTIONS = { timeoutMs: 3_000 };

export class LaterLine extends Actor {
  protected async run(): Promise<void> {
    const { world, random } = this;
    const client = await world.connect('newcomer');
    const { tickets, staff } = client;
    const { line } = LATER_RUN;
    await this.#expectUnknown(line, tickets.run(LATER_RUN, OPTIONS));
    await pause(world, random.between(1, 2_000));
    await untilDone(world, () => tickets.registerLines([{ line, name: line, stations: [] }], OPTIONS));
    await attempt(this.#expectKnown(tickets.run(LATER_RUN, OPTIONS)));
    await untilDone(world, () => this.#expectKnown(tickets.publish(planOf(LATER_RUN, 1), OPTIONS)));
    await attempt(this.#expectKnown(buy(client, line)));
    let cursor: string | undefined;
    do {
      const feed = staff.changes({ ...OPTIONS, lines: [line], follow: false, ...(cursor && { cursor }) });
      const read = await attempt(this.#expectKnown(readFeed(feed)));
      cursor ??= read?.cursor;
      await this.#expectUnknown(MISTYPED_LINE, this.#mistype(client));
      await pause(world, random.between(200, 1_500));
    } while (!this.winding);
    this.done = true;
  }

  #mistype(client: RailkvClient): Promise<unknown> {
    const run = { ...LATER_RUN, line: MISTYPED_LINE };
    return this.random.pick<() => Promise<unknown>>([
      () => client.tickets.publish(planOf(run, 1), OPTIONS),
      () => client.tickets.run(run, OPTIONS),
      () => buy(client, run.line),
    ])();
  }

  async #expectUnknown(line: string, call: Promise<unknown>): Promise<void> {
    const outcome = await call.then(() => 'ok', reasonOf);
    if (outcome === 'ok' || outcome === 'RUN_NOT_FOUND')
      this.world.fail(
        'OnlyRegisteredLines',
        `a request for the unregistered line ${line} ended with ${outcome}`,
      );
  }

  #expectKnown<Result>(call: Promise<Result>): Promise<Result> {
    return call.catch((error: unknown) => {
      const reason = reasonOf(error);
      if (reason === 'LINE_NOT_FOUND')
        this.world.fail('OnlyRegisteredLines', `line ${LATER_RUN.line} was not found after its registration`);
      if (reason === 'CURSOR_EXPIRED')
        this.world.fail('CursorsOutliveNeighbours', `the cursor of line ${LATER_RUN.line} has expired`);
      throw error;
    });
  }
}

function buy({ tickets }: RailkvClient, line: string): Promise<unknown> {
  const end = (stop: number) => ({ station: stationOf(stop), stop });
  const offer = { run: { ...LATER_RUN, line }, from: end(0), to: end(SEGMENTS) };
  return tickets.buy({ offer, class: CLASS, passengers: ['a'], ...OPTIONS });
}
