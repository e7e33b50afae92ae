/**
 * Plays two years of a small railway, and fails if a kind of row grows in the second year without a stated reason. The railway imports,
 * sells, refunds, writes keys, erases buyers, archives and restarts. It withdraws a line in the first year.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Diary, ensure } from '../railway/diary.js';
import { writeLayout } from '../railway/follower.js';
import { Installation } from '../railway/installation.js';
import { dateOf, MINUTE_MS, timeOf } from '../railway/trains.js';
import type { Failure } from '../simulation.js';
import { PropertyViolation } from '../world.js';
import { type Census, censusOf } from './census.js';

/** The railway works on one day of each week, because the length of its life matters here, and not its volume. */
const WEEKS_A_YEAR = 52;
const WITHDRAWN_IN_WEEK = 20;
const LINES = ['coast', 'branch'];
/** A steady kind may vary by this factor, and by this many rows. */
const SLACK = { factor: 1.1, rows: 4 };

/** The kinds that may grow, each with its reason. docs/sizing.md gives their rates. */
const MAY_GROW: Readonly<Record<string, string>> = {
  'keys: railkv/contact': 'a contact stays until its buyer is erased',
  'key tree: nodes': 'they hold the contacts',
};

export interface YearsOutcome {
  readonly failure: Failure | undefined;
  /** The most rows of each kind in the last quarter of each year. */
  readonly table: string;
}

export async function simulateYears(seed: number): Promise<YearsOutcome> {
  const directory = mkdtempSync(join(tmpdir(), 'railkv-years-'));
  const diary: Diary = new Diary(() => site.nowMs);
  // Every third seed has the sales mode paid.
  const site = new Installation(3 * seed + 2, diary);
  const weeks: Census[] = [];
  let failure: Failure | undefined;
  try {
    await live(site, directory, weeks);
  } catch (error) {
    const property = error instanceof PropertyViolation ? error.property : 'NoException';
    failure = { property, message: (error as Error).stack ?? '', dialogue: diary.lines.slice(-20) };
  } finally {
    site.stop();
    rmSync(directory, { recursive: true, force: true });
  }
  const rows = [...quarters(weeks)].map(([kind, counts]) =>
    `${kind.padEnd(32)}${counts.map((count) => String(count).padStart(8)).join('')}  ${MAY_GROW[kind] ?? ''}`.trimEnd(),
  );
  return { failure, table: [`${'kind'.padEnd(32)}  year 1  year 2`, ...rows.sort()].join('\n') };
}

function quarters(weeks: readonly Census[]): Map<string, [number, number]> {
  const most = (kind: string, year: number): number =>
    Math.max(
      0,
      ...weeks.slice((year - 0.25) * WEEKS_A_YEAR, year * WEEKS_A_YEAR).map((each) => each.get(kind) ?? 0),
    );
  const kinds = new Set(weeks.flatMap((each) => [...each.keys()]));
  return new Map([...kinds].map((kind) => [kind, [most(kind, 1), most(kind, 2)]]));
}

async function live(site: Installation, directory: string, weeks: Census[]): Promise<void> {
  const [feed, layout, archive] = ['feed', 'layout.yaml', 'archive'].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];
  const census = async (waitMs = MINUTE_MS / 4): Promise<Census> => {
    await site.driver.sleep(waitMs); // The node sweeps and checkpoints meanwhile.
    return censusOf(site.cluster.nodes[0]!.disk);
  };
  writeLayout(layout);
  writeFeed(feed, LINES);
  await site.start();
  await site.loadFares(feed);
  await site.restartServices();
  for (let week = 0; week < 2 * WEEKS_A_YEAR; week += 1) {
    const day = 7 * week;
    const lines = week < WITHDRAWN_IN_WEEK ? LINES : LINES.slice(0, 1);
    await site.jumpTo(timeOf(day, 12));
    weeks.push(await census());
    if (week % 9 === 8) await site.restartNode();
    if (week % 13 === 12) await site.restartServices();
    writeFeed(feed, lines);
    await site.cli([
      'timetable',
      'import',
      feed,
      '--from',
      dateOf(day + 3),
      '--days',
      '2',
      '--layout',
      layout,
    ]);
    for (const [at, line] of lines.entries()) await sell(site, week, line, dateOf(day + 3 + at));
    await useKeys(site, week);
    if (week >= 10) await site.cli(['buyer', 'erase', `once-coast-${week - 10}`, '--yes']);
    await site.cli(['archive', archive, '--single-copy', '--keep', '35d']);
    await site.settle();
  }
  const grown = [...quarters(weeks)].filter(
    ([kind, [first, second]]) => second > SLACK.factor * first + SLACK.rows && !(kind in MAY_GROW),
  );
  ensure(grown.length === 0, 'RowsAreBounded', `these kinds grew in the second year: ${grown.join('; ')}`);
  await site.jumpTo(site.nowMs + 3 * 24 * 60 * MINUTE_MS);
  await census(); // The last keys expire, and leave tombstones.
  await site.jumpTo(site.nowMs + 2 * 24 * 60 * MINUTE_MS);
  const left = (await census(2 * MINUTE_MS)).get('keys: tombstones') ?? 0;
  ensure(left === 0, 'IdleKeysAreSwept', `${left} tombstones are left two days after the last deletion`);
}

/** Sells to a commuter, to a buyer who is erased later, and to one who never returns. One refunds, and one does not pay. */
async function sell(site: Installation, week: number, line: string, date: string): Promise<void> {
  const { tickets, orders } = site.railkv;
  const [offer] = (await tickets.search({ from: `${line} A`, to: `${line} B`, date, read: 'linearizable' }))
    .offers;
  ensure(offer !== undefined, 'TrainsAreOnSale', `${line} has no train on ${date}`);
  for (const buyer of [`commuter-${line}`, `once-${line}-${week}`, `gone-${line}-${week}`, 'undecided']) {
    await orders.updateContact({ language: 'en' }, { buyer });
    const { reference } = (await orders.place({ offer, class: 'second', passengers: [buyer], buyer })).order;
    if (buyer === 'undecided') {
      await orders.cancel(reference, { buyer });
      continue;
    }
    await site.pay((await orders.pay(reference, { buyer })).payment, 'good');
    await site.settle();
    if (buyer.startsWith('once'))
      await orders.refund(reference, await orders.quoteRefund(reference, { buyer }), { buyer });
  }
}

/** Writes sessions that expire, and markers that are deleted a week later. */
async function useKeys({ railkv: { kv } }: Installation, week: number): Promise<void> {
  for (let n = 0; n < 10; n += 1) {
    await kv.put(`session/${week}/${n}`, 'x', { ttlMs: 30 * MINUTE_MS });
    await kv.put(`seen/${week}/${n}`, '1');
  }
  if (week > 0) await kv.deletePrefix(`seen/${week - 1}/`);
}

function writeFeed(folder: string, lines: readonly string[]): void {
  const each = (rows: (line: string, at: number) => string[]): string[] => lines.flatMap(rows);
  const tables = {
    agency: ['agency_id,agency_name,agency_url,agency_timezone', 'a,Railway,https://railway.example,UTC'],
    stops: [
      'stop_id,stop_name,stop_lat,stop_lon,zone_id',
      ...each((line, at) => [`${line}A,${line} A,5${at},8,z`, `${line}B,${line} B,5${at},9,z`]),
    ],
    routes: ['route_id,agency_id,route_long_name,route_type', ...each((line) => [`${line},a,${line},2`])],
    calendar: [
      'service_id,monday,tuesday,wednesday,thursday,friday,saturday,sunday,start_date,end_date',
      'daily,1,1,1,1,1,1,1,20200101,20501231',
    ],
    trips: [
      'route_id,service_id,trip_id,trip_short_name',
      ...each((line, at) => [`${line},daily,${line},${101 + at}`]),
    ],
    stop_times: [
      'trip_id,arrival_time,departure_time,stop_id,stop_sequence',
      ...each((line) => [`${line},08:00:00,08:00:00,${line}A,1`, `${line},09:00:00,09:00:00,${line}B,2`]),
    ],
    fare_attributes: ['fare_id,price,currency_type,payment_method,transfers', 'f,50.00,EUR,1,0'],
    fare_rules: ['fare_id,origin_id,destination_id', 'f,z,z'],
  };
  mkdirSync(folder, { recursive: true });
  for (const [name, rows] of Object.entries(tables))
    writeFileSync(join(folder, `${name}.txt`), `${rows.join('\n')}\n`);
}
