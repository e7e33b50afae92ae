/** `railkv sale times`: shows or sets when the sale of a run opens and closes. */

import { type Command, Option } from '@commander-js/extra-typings';
import type { RunDetail, SaleTimes } from '../../../client/index.js';
import { saleClosesMs, saleOpensMs } from '../../../rules/trains/sale-window.js';
import { formatDuration } from '../../../text/quantities.js';
import { isoIn } from '../../../text/time-zones.js';
import { addExamples, type Cli } from '../../cli.js';
import { checkDate, parseDurationFlag, parseInstant } from '../../dates.js';
import { type FoundRun, findRun } from '../../find-run.js';
import type { Invocation, Result } from '../../invocation.js';
import {
  clusterOptions,
  collect,
  type OptionsOf,
  requestIdOf,
  requestIdOption,
  timezoneOption,
} from '../../options.js';
import { dateAndTime } from '../../output/order.js';
import { renderTable } from '../../output/table.js';
import { settled } from '../../settled.js';
import { type NamedPlan, splitStop, withStationNames, zoneAt } from './named-stops.js';
import { runOptions } from './run-options.js';

export function addSaleTimes(sale: Command, cli: Cli) {
  const own = runOptions(
    sale.command('times').description('Show or set when the sale of a run opens and closes.'),
  )
    .option(
      '--opens <[station=]date time>',
      'when the sale opens, for all stations or for one; can be repeated',
      collect,
    )
    .option('--closes-before <duration>', 'close the sale this long before each departure, such as 5m')
    .addOption(new Option('--clear', 'sell from now until departure').conflicts(['opens', 'closesBefore']));
  const command = clusterOptions(timezoneOption(requestIdOption(own)));
  addExamples(
    command,
    [
      'railkv sale times --train G1 --date +14d',
      "railkv sale times --train G1 --date +14d --opens 'tomorrow 08:00' --closes-before 5m",
      "railkv sale times --train G1 --date +14d --opens 'NKH=2026-12-01 08:15'",
    ],
    'A time is local to the station that it names, or else to the first station. Times that are not given stay as they are.',
  );
  command.action((values) => {
    const changes = (values.opens ?? values.closesBefore ?? values.clear) !== undefined;
    return cli.run(command, changes ? 'changes' : 'reads', async (invocation) => {
      checkDate(values.date);
      const client = await invocation.client();
      const found = await findRun(client, values, invocation);
      const { run } = found;
      const read = await client.tickets.run(run, { ...invocation.call, read: 'linearizable' });
      const detail = await withStationNames(client, read, invocation.call);
      const times = values.clear ? {} : saleTimesOf(detail, values, invocation.terminal.now());
      const call = { ...invocation.call, ...requestIdOf(values) };
      const written = changes ? await settled(client.tickets.setSaleTimes(run, times, call)) : {};
      return { ...present(found, detail, times, invocation), ...written };
    });
  });
  return command;
}

function whyClosed({ cancelled, sourceChange }: RunDetail): string {
  if (cancelled) return 'the train is cancelled';
  return sourceChange
    ? 'the train is off sale until the change of its timetable is applied'
    : 'the sale stays closed until railkv sale open';
}

/** The opening time of each stop. 0 means that the sale is open from publication. */
const openingTimes = ({ stops }: RunDetail, sale: SaleTimes): number[] =>
  stops.map((_, at) => saleOpensMs(sale, at));

/**
 * Applies the flags to the run's current sale times. An opening time for one station overrides an opening time for all stations,
 * whichever flag comes first.
 */
function saleTimesOf(
  detail: RunDetail & NamedPlan,
  { opens = [], closesBefore }: OptionsOf<typeof addSaleTimes>,
  nowMs: number,
): SaleTimes {
  const times = openingTimes(detail, detail.sale ?? {});
  const given = opens.map((text) => splitStop(detail, text));
  for (const { stop, value } of given)
    if (stop === undefined) times.fill(parseInstant(value, zoneAt(detail, 0), nowMs));
  for (const { stop, value } of given)
    if (stop !== undefined) times[stop] = parseInstant(value, zoneAt(detail, stop), nowMs);
  const closesBeforeS =
    closesBefore === undefined
      ? (detail.sale?.closesBeforeS ?? 0)
      : Math.ceil(parseDurationFlag(closesBefore) / 1_000);
  const [first = 0] = times;
  if (times.some((each) => each !== first)) return { opensMs: times, closesBeforeS };
  return first === 0 ? { closesBeforeS } : { opensMs: first, closesBeforeS };
}

function present(
  { title, json }: FoundRun,
  detail: RunDetail,
  times: SaleTimes,
  { colours }: Invocation,
): Result {
  const { dayStartMs, open } = detail;
  const { closesBeforeS = 0 } = times;
  const opens = openingTimes(detail, times);
  const stops = detail.stops.slice(0, -1).flatMap(({ station, name, departureS, boarding }, at) => {
    const closesMs = saleClosesMs(times, dayStartMs + 1_000 * departureS);
    return boarding === 'none'
      ? []
      : [{ station, name, zone: zoneAt(detail, at), opensMs: opens[at] ?? 0, closesMs }];
  });
  const never = stops.filter(({ opensMs, closesMs }) => opensMs >= closesMs).map(({ name }) => name);
  const warnings = [
    ...(open ? [] : [whyClosed(detail)]),
    ...(never.length === 0 ? [] : [`the sale closes before it opens at ${never.join(', ')}`]),
  ];
  const closes =
    closesBeforeS === 0 ? 'at departure' : `${formatDuration(1_000 * closesBeforeS)} before departure`;
  const rows = stops.map(({ name, zone, opensMs, closesMs }) => [
    name,
    opensMs === 0 ? '-' : dateAndTime(zone, opensMs),
    dateAndTime(zone, closesMs),
  ]);
  return {
    human: `sale of ${title} closes ${closes}\n${renderTable(['BOARDING AT', 'OPENS', 'CLOSES'], rows, colours)}`,
    aside: warnings.map((text) => `warning: ${text}\n`).join(''),
    json: {
      ...json,
      open,
      closesBeforeS,
      stops: stops.map(({ station, name, zone, opensMs, closesMs }) => ({
        station,
        name,
        opens: opensMs === 0 ? null : isoIn(zone, opensMs),
        closes: isoIn(zone, closesMs),
      })),
      warnings,
    },
  };
}
