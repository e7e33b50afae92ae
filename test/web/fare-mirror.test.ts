/** Tests the gateway's fares together with the tables of the order service, on a virtual clock. */
import { expect, it } from 'vitest';
import {
  type FareTableQuery,
  RailkvError,
  type RunAvailability,
  type RunDetail,
  type RunKey,
} from '../../src/client/index.js';
import { fareTablesFrom } from '../../src/client/itineraries/availability.js';
import { VirtualClock } from '../../src/client/testing/virtual-clock.js';
import { silentLogger } from '../../src/env/env.js';
import { pb } from '../../src/proto/index.js';
import { type FareTrip, NO_FARES } from '../../src/railway/fares/fare-table.js';
import { FakeTimetable } from '../../src/railway/fares/testing/fare-fixtures.js';
import { DEFAULT_RULES } from '../../src/railway/sales/rules/rules.js';
import { FareTables } from '../../src/railway/services/orders/fares/fare-tables.js';
import { LineSchedules } from '../../src/railway/services/orders/fares/line-schedules.js';
import { Pricing } from '../../src/railway/services/orders/fares/pricing.js';
import { RunPlans } from '../../src/railway/services/orders/fares/run-plans.js';
import type { Tariff } from '../../src/railway/services/orders/fares/tariff.js';
import type { Gateway } from '../../src/railway/web/gateway.js';
import { FareMirror, type PricedRun } from '../../src/railway/web/view/fare-mirror.js';
import { RunChanges } from '../../src/railway/web/view/run-changes.js';
import { addDays } from '../../src/rules/dates.js';

const DATES = Array.from({ length: 20 }, (_, at) => addDays('2030-01-01', at));
const STOPS = ['ASH', 'ELM'].map((station, at) => ({
  station,
  name: station,
  arrivalS: 600 * at,
  departureS: 600 * at,
}));
const CLASSES = [{ class: 'second' }];
const isSunday = (atMs: number): boolean => new Date(atMs).getUTCDay() === 0;

const runOf = (line: string, date: string): PricedRun => ({
  run: { line, train: 'T1', date },
  planVersion: 0,
  state: { schedule: 's', classes: CLASSES } as unknown as RunAvailability,
  fares: undefined,
});

interface Service {
  readonly tables: FareTables;
  tariff: Tariff;
}

class Scene {
  readonly clock = new VirtualClock();
  readonly runs = ['hill', 'lake'].flatMap((line) => DATES.map((date) => runOf(line, date)));
  readonly counts = { asked: 0, sent: 0, computed: 0, runReads: 0, walks: 0 };
  readonly mirror = new FareMirror(
    {
      railkv: { itineraries: { fareTables: (runs: FareTableQuery[]) => this.#ask(runs) } },
      clock: this.clock,
      log: silentLogger,
    } as unknown as Gateway,
    new RunChanges(),
  );
  services: Service[] = [];
  lineDown = '';
  away = new RailkvError('SERVICES_AWAY', 'no services');
  #turn = 0;

  /** The fare doubles on Sundays. The amount is also the time for a change, so that the rules differ with the fares. */
  tariff(amount: number): Tariff {
    const of = ({ from }: FareTrip) => {
      this.counts.computed += 1;
      return { amount: isSunday(from.departureMs!) ? 2 * amount : amount, at: '' };
    };
    const feed = {
      stations: ['ASH', 'ELM'],
      hash: `${amount}`,
      calendarAt: (ms: number) => `${isSunday(ms)}`,
      of,
    };
    return { fares: { ...NO_FARES, feed }, rules: { ...DEFAULT_RULES, minTransfer: amount } };
  }

  async start(amount: number): Promise<this> {
    await this.clock.advance(1);
    const reach = (line: string): void => {
      if (line === this.lineDown) throw new RailkvError('UNREACHABLE', 'no replica responds');
    };
    const timetable = async (line: string) => {
      reach(line);
      const dayStartsMs = DATES.map((date) => Date.parse(date));
      return [
        {
          hash: line,
          schedules: [
            { id: 's', line, train: 'T1', stops: STOPS, timezone: 'UTC', dates: DATES, dayStartsMs },
          ],
        },
      ];
    };
    const run = async (key: RunKey) => {
      reach(key.line);
      this.counts.runReads += 1;
      return {
        run: key,
        stops: STOPS,
        dayStartMs: Date.parse(key.date),
        inventory: CLASSES,
        planVersion: 1,
      } as unknown as RunDetail;
    };
    const tables = new FareTables(
      new LineSchedules({ timetable }),
      new RunPlans({ run }, this.clock),
      new Pricing(new FakeTimetable(), async () => new Set()),
      this.clock,
    );
    this.services.push({ tables, tariff: this.tariff(amount) });
    return this;
  }

  async pass(seconds: number): Promise<void> {
    for (let round = 0; round < 4 * seconds; round += 1) {
      await this.mirror.refresh({
        dates: () => [...new Set(this.runs.map(({ run }) => run.date))],
        on: (date) => {
          this.counts.walks += 1;
          return this.runs.filter(({ run }) => run.date === date);
        },
      });
      await this.clock.advance(250);
    }
  }

  /** The distinct fares of all runs, with those of Sundays halved. A run without a table gives 0. */
  get amounts(): number[] {
    const amountOf = ({ run, fares }: PricedRun) =>
      (fares?.table[0]?.classes[0]?.amount ?? 0) / (isSunday(Date.parse(run.date)) ? 2 : 1);
    return [...new Set(this.runs.map(amountOf))];
  }

  async #ask(runs: FareTableQuery[]) {
    this.#turn += 1;
    const service = this.services[this.#turn % this.services.length];
    if (service === undefined) throw this.away;
    this.counts.asked += runs.length;
    const asked = runs.map((each) => ({ ...each, classes: [...each.classes!] }));
    const response = await service.tables.read(
      asked.map((each) => new pb.FareTablesRequest.Run(each)),
      service.tariff,
      {},
    );
    this.counts.sent += response.tables?.filter(({ fares }) => fares).length ?? 0;
    return fareTablesFrom(pb.FareTablesResponse.decode(pb.FareTablesResponse.encode(response).finish()));
  }
}

it('equal tables are computed and sent once, without reading a run, although fares depend on the date', async () => {
  const scene = await new Scene().start(100);
  const later = scene.runs.splice(3);
  await scene.pass(5);
  scene.runs.push(...later);
  scene.mirror.invalidate();
  expect(scene.mirror.status).toBe('loading');
  await scene.pass(5);
  expect([scene.mirror.status, scene.amounts]).toEqual(['current', [100]]);
  // Each line has three kinds of day: Sundays, the days before them, and the rest.
  expect(scene.counts).toEqual({
    asked: 40,
    sent: 2,
    computed: 6,
    runReads: 0,
    walks: 2 * (3 + DATES.length),
  });
  expect(new Set(scene.runs.map(({ fares }) => fares)).size).toBe(2);
});

it('a new run and its retries walk only its own date', async () => {
  const scene = await new Scene().start(100);
  await scene.pass(2);
  Object.assign(scene.counts, { asked: 0, walks: 0 });
  scene.lineDown = 'shore';
  scene.runs.push(runOf('shore', DATES[3]!));
  scene.mirror.invalidate(DATES[3]);
  await scene.pass(2);
  scene.lineDown = '';
  await scene.pass(20);
  expect([scene.amounts, scene.counts.asked, scene.counts.walks]).toEqual([[100], 3, 3]);
});

it('fares and rules stay while no service responds, and a restart reloads nothing', async () => {
  const scene = await new Scene().start(100);
  await scene.pass(2);
  const [counts, rules] = [{ ...scene.counts }, scene.mirror.transferRules];
  scene.services = [];
  await scene.pass(120);
  expect([scene.mirror.status, scene.amounts]).toEqual(['unreachable', [100]]);
  await (await scene.start(100)).pass(30);
  expect([scene.mirror.status, scene.counts]).toEqual(['current', counts]);
  expect(scene.mirror.transferRules).toBe(rules);
});

it('a reload of the files and a restart both bring new fares', async () => {
  const scene = await new Scene().start(100);
  await scene.pass(2);
  scene.services[0]!.tariff = scene.tariff(300);
  await scene.pass(1);
  expect(scene.amounts).toEqual([300]);
  scene.services = [];
  await (await scene.start(500)).pass(6);
  expect([scene.amounts, scene.mirror.transferRules?.minTransfer]).toEqual([[500], 500]);
});

it('two services with different files cause no reloads', async () => {
  const scene = await (await new Scene().start(100)).start(300);
  await scene.pass(5);
  const [counts, rules] = [{ ...scene.counts }, scene.mirror.transferRules];
  await scene.pass(90);
  expect(scene.amounts).not.toContain(0);
  expect(scene.counts).toEqual(counts);
  expect(scene.mirror.transferRules).toBe(rules);
  scene.services.pop();
  await scene.pass(6);
  expect(scene.amounts).toEqual([100]);
});

it('a line that does not respond holds up no other line', async () => {
  const scene = await new Scene().start(100);
  scene.lineDown = 'hill';
  await scene.pass(5);
  expect(scene.runs.filter(({ fares }) => fares)).toEqual(scene.runs.slice(DATES.length));
  scene.lineDown = '';
  await scene.pass(17);
  expect(scene.amounts).toEqual([100]);
});

it('runs that the timetable does not list are read from the nodes', async () => {
  const scene = await new Scene().start(100);
  for (let days = 0; days < 50; days += 1) scene.runs.push(runOf('hill', addDays('2031-01-01', days)));
  await scene.pass(1);
  expect([scene.amounts, scene.counts.runReads]).toEqual([[100], 50]);
});

it('a recheck replaces a table immediately, and a flood of rechecks is bounded', async () => {
  const scene = await new Scene().start(100);
  await scene.pass(1);
  scene.services[0]!.tariff = scene.tariff(300);
  scene.counts.asked = 0;
  for (const run of scene.runs) await scene.mirror.recheck(run);
  expect([scene.amounts, scene.counts.asked]).toEqual([[300, 100], 16]);
});

it('services without tables are reported until a newer one starts', async () => {
  const scene = new Scene();
  scene.away = new RailkvError('SERVICES_AWAY', 'too old', { metadata: { unimplemented: 'FareTables' } });
  await scene.pass(1);
  expect(scene.mirror.status).toBe('unsupported');
  await (await scene.start(100)).pass(2);
  expect(scene.mirror.status).toBe('current');
});
