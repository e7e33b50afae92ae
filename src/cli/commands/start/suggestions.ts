/** Suggests three commands that work on the cluster as it is now: a search, a purchase on a train that is on sale, and `status`. */

import { resolve } from 'node:path';
import type { Line, Offer, RailkvClient, RunSummary } from '../../../client/index.js';
import { stationName } from '../../../client/tickets/station-name.js';

import { shellWord } from '../../../text/shell-word.js';

const STATUS = 'status';
/** The search for an example train examines at most this many rail lines, and this many trains on each line. */
const CANDIDATES_MAX = 20;

export interface ExampleJourney {
  readonly train: string;
  /** Station codes or names. */
  readonly from: string;
  readonly to: string;
  readonly date: string;
}

/**
 * @param dates The travel dates to try, in order of preference.
 * @param command How the user invokes the CLI, such as `npx railkv`.
 * @param preferred The journey to suggest if it is on sale.
 */
export async function suggestCommands(
  client: RailkvClient,
  lines: readonly Line[],
  dates: readonly string[],
  command: string,
  preferred?: ExampleJourney,
): Promise<string[]> {
  const offer = await findOffer(client, lines, dates, preferred);
  const suggested =
    offer === undefined
      ? ['timetable import --help', 'kv put hello world']
      : commandsFor(offer.offer, offer.date);
  return [...suggested, STATUS].map((each) => `${command} ${each}`);
}

/** Returns the shell `export` line that points other commands to this cluster, or nothing if they can find it through ./cluster.yaml. */
export function clusterExport(
  config: string | undefined,
  nodes: readonly { readonly client: string }[],
): string[] {
  if (config === undefined || resolve(config) === resolve('cluster.yaml')) return [];
  return [`export RAILKV_CLUSTER=${nodes.map(({ client }) => client).join(',')}`];
}

interface Found {
  readonly offer: Offer;
  readonly date: string;
}

function commandsFor({ run, from, to, classes }: Offer, date: string): string[] {
  const route = `--from ${shellWord(from.name)} --to ${shellWord(to.name)} --date ${date}`;
  const seats = classes.toSorted((a, b) => b.seatsLeft - a.seatsLeft)[0];
  return [
    `query ${route}`,
    `buy --train ${shellWord(run.train)} ${route} --class ${seats?.class ?? 'second'} --passenger P1:window`,
  ];
}

async function findOffer(
  client: RailkvClient,
  lines: readonly Line[],
  dates: readonly string[],
  preferred: ExampleJourney | undefined,
): Promise<Found | undefined> {
  try {
    const first = preferred && (await openOffer(client, preferred));
    if (first !== undefined) return first;
    for (const date of dates) {
      const runs = await Promise.all(
        lines.slice(0, CANDIDATES_MAX).map(({ line }) => longestRun(client, line, date)),
      );
      const longest = runs.reduce(
        (best, run) => (run !== undefined && (best?.stops ?? 0) < run.stops ? run : best),
        undefined,
      );
      if (longest === undefined) continue;
      const { fromName, toName, run } = longest;
      const found = await openOffer(client, { from: fromName, to: toName, date, train: run.train });
      if (found !== undefined) return found;
    }
  } catch {
    // A failed search must not fail the start. The screen then suggests other commands.
  }
  return undefined;
}

async function openOffer(client: RailkvClient, journey: ExampleJourney): Promise<Found | undefined> {
  const offer = (await client.tickets.search(journey)).offers.find((each) => each.open);
  if (offer === undefined) return undefined;
  const known = await client.tickets.stations([offer.from.station, offer.to.station]);
  const inEnglish = (stop: Offer['from']): Offer['from'] => {
    const station = known.find((each) => each.station?.code === stop.station)?.station;
    return station === undefined ? stop : { ...stop, name: stationName(station, 'en') };
  };
  return { offer: { ...offer, from: inEnglish(offer.from), to: inEnglish(offer.to) }, date: journey.date };
}

/** Returns the candidate run with the most stops, because it makes the best example. */
async function longestRun(client: RailkvClient, line: string, date: string): Promise<RunSummary | undefined> {
  let longest: RunSummary | undefined;
  let seen = 0;
  for await (const run of client.tickets.runs(line, { date })) {
    if (longest === undefined || run.stops > longest.stops) longest = run;
    seen += 1;
    if (seen === CANDIDATES_MAX) break;
  }
  return longest;
}
