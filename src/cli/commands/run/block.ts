/** `railkv run block`, `unblock` and `blocks`: keep seats off sale, or keep them as a quota for one station. */
import type { Command } from '@commander-js/extra-typings';
import type { RailkvClient, RunDetail, SeatBlock } from '../../../client/index.js';
import { parseSeatName } from '../../../rules/orders/passenger-choices.js';
import { classNamed } from '../../../rules/trains/named-lines.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { dateIn, isoIn, timeIn } from '../../../text/time-zones.js';
import { UsageError } from '../../../text/usage-error.js';
import { addExamples, type Cli } from '../../cli.js';
import { checkDate, parseDurationFlag } from '../../dates.js';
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
import { renderTable, right } from '../../output/table.js';
import { parseSeats } from '../../passengers.js';
import { settled } from '../../settled.js';
import { findStop, withStationNames, zoneAt } from './named-stops.js';
import { type RunFlags, runOptions } from './run-options.js';

type BlockFlags = OptionsOf<typeof addBlock>;

/** The table names at most this many seats of a block. */
const SEATS_SHOWN = 6;

export function addBlocks(parent: Command, cli: Cli): void {
  addBlock(parent, cli);

  const unblock = runOptions(parent.command('unblock'))
    .description('Put the seats of a block or a quota on general sale. Tickets that were sold stay valid.')
    .requiredOption('--name <name>', 'the name of the block');
  addExamples(unblock, ['railkv run unblock --train G1 --date +14d --name crew']);
  clusterOptions(timezoneOption(requestIdOption(unblock))).action((values) =>
    cli.run(unblock, 'changes', async (invocation) => {
      const { client, found } = await open(values, invocation);
      const written = await settled(
        client.tickets.unblock(found.run, values.name, { ...invocation.call, ...requestIdOf(values) }),
      );
      return { ...(await listBlocks(client, found, invocation)), ...written };
    }),
  );

  const list = runOptions(parent.command('blocks')).description('List the blocks and quotas of a train.');
  addExamples(list, ['railkv run blocks --train G1 --date +14d']);
  clusterOptions(timezoneOption(list)).action((values) =>
    cli.run(list, 'reads', async (invocation) => {
      const { client, found } = await open(values, invocation);
      return await listBlocks(client, found, invocation);
    }),
  );
}

function addBlock(parent: Command, cli: Cli) {
  const own = runOptions(parent.command('block'))
    .description('Take free seats off sale, or keep them as a quota for passengers who board at one station.')
    .requiredOption('--name <name>', 'a name for the block, which every caller can read')
    .option('--seat <seat>', 'a seat to block, such as 3-12A; repeat, or separate by commas', collect)
    .option('--count <number>', 'block this many free seats of --class, instead of naming them')
    .option('--class <class>', 'seat class (default: that of the named seats)')
    .option('--from <station>', 'where the block begins (default: the first stop)')
    .option('--to <station>', 'where the block ends (default: the last stop)')
    .option('--quota', 'sell the seats, but only to passengers who board at --from')
    .option('--release-before <duration>', 'release the seats this long before the departure from --from');
  const command = clusterOptions(timezoneOption(requestIdOption(own)));
  addExamples(command, [
    'railkv run block --train G1 --date +14d --name crew --seat 4-1A,4-1B',
    'railkv run block --train G1 --date +14d --name nanjing --quota --from NKH --class second --count 40 --release-before 24h',
  ]);
  command.action((values) => cli.run(command, 'changes', (invocation) => blockSeats(values, invocation)));
  return command;
}

async function open(
  values: RunFlags,
  invocation: Invocation,
): Promise<{ client: RailkvClient; found: FoundRun }> {
  checkDate(values.date);
  const client = await invocation.client();
  return { client, found: await findRun(client, values, invocation) };
}

async function blockSeats(values: BlockFlags, invocation: Invocation): Promise<Result> {
  const seats = seatsOf(values);
  const beforeMs = values.releaseBefore === undefined ? undefined : parseDurationFlag(values.releaseBefore);
  const { client, found } = await open(values, invocation);
  const { run } = found;
  const plan = await withStationNames(
    client,
    await client.tickets.run(run, invocation.call),
    invocation.call,
  );
  const fromStop = values.from === undefined ? 0 : findStop(plan, values.from);
  const toStop = values.to === undefined ? plan.stops.length - 1 : findStop(plan, values.to);
  const departureMs = plan.dayStartMs + 1_000 * (plan.stops[fromStop]?.departureS ?? 0);
  const request = {
    run,
    name: values.name,
    class: values.class === undefined ? classOf(plan, seats) : classNamed(plan.coaches, values.class),
    fromStop,
    toStop,
    seats,
    quota: values.quota ?? false,
    ...(beforeMs !== undefined && { untilMs: departureMs - beforeMs }),
  };
  const written = await settled(
    client.tickets.block(request, { ...invocation.call, ...requestIdOf(values) }),
  );
  return { ...(await listBlocks(client, found, invocation)), ...written };
}

function seatsOf({ seat, count }: BlockFlags): readonly string[] | number {
  if (seat !== undefined && count === undefined) return parseSeats(seat);
  if (seat !== undefined || count === undefined)
    throw new UsageError('a block needs either --seat or --count', 'give exactly one of them');
  if (/^[1-9]\d{0,5}$/.test(count)) return Number(count);
  throw new UsageError(
    `'${count}' is not a valid number of seats`,
    'give a whole number, such as --count 20',
  );
}

function classOf({ coaches }: RunDetail, seats: readonly string[] | number): string {
  if (typeof seats === 'number')
    throw new UsageError(
      '--count needs --class',
      `choose one of ${[...new Set(coaches.map((coach) => coach.class))].join(', ')}`,
    );
  const coach = coaches.find(({ number }) => number === parseSeatName(seats[0] ?? '')?.coach);
  if (coach !== undefined) return coach.class;
  throw new CommandFailed('SEAT_NOT_FOUND', `the train has no seat ${seats[0]}`, {
    next: `its coaches are ${coaches.map(({ number }) => number).join(', ')}`,
  });
}

async function listBlocks(
  client: RailkvClient,
  { run, title, json }: FoundRun,
  { call, colours }: Invocation,
): Promise<Result> {
  const plan = await client.tickets.run(run, call);
  const blocks = plan.blocks ?? [];
  const stationAt = (stop: number): string => plan.stops[stop]?.name || (plan.stops[stop]?.station ?? '');
  const until = ({ fromStop, untilMs }: SeatBlock): string =>
    untilMs === undefined
      ? ''
      : `${dateIn(zoneAt(plan, fromStop), untilMs)} ${timeIn(zoneAt(plan, fromStop), untilMs)}`;
  const rows = blocks.map((block) => [
    block.name,
    block.quota ? 'quota' : 'block',
    block.class,
    stationAt(block.fromStop),
    stationAt(block.toStop),
    String(block.seats.length),
    block.quota ? String(block.sold) : '',
    until(block),
    block.seats.slice(0, SEATS_SHOWN).join(' ') + (block.seats.length > SEATS_SHOWN ? ' ...' : ''),
  ]);
  const header = ['NAME', 'KIND', 'CLASS', 'FROM', 'TO', right('BLOCKED'), right('SOLD'), 'UNTIL', 'SEATS'];
  return {
    human: rows.length === 0 ? `${title} has no blocks\n` : `${title}\n${renderTable(header, rows, colours)}`,
    json: {
      ...json,
      blocks: blocks.map(({ untilMs, ...block }) => ({
        ...block,
        seats: [...block.seats],
        until: untilMs === undefined ? null : isoIn(zoneAt(plan, block.fromStop), untilMs),
      })),
    },
  };
}
