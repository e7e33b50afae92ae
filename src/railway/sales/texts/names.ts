/** Names the stations, lines and trains of journeys for a reader: in the reader's language, and so that no two read alike. */
import {
  type Offer,
  type OfferStop,
  type RailkvClient,
  RailkvError,
  type Station,
  stationName,
} from '../../../client/index.js';
import { NOT_LATIN, nameIn, translationOf } from '../../../rules/stations/translations.js';
import { type NamedTrain, trainLabelOf, trainNameOf } from '../../../rules/trains/train-names.js';
import { isolate } from '../../../text/isolate.js';
import { timeIn } from '../../../text/time-zones.js';

export type NamedStop = Pick<OfferStop, 'station' | 'name'>;

export interface Signed extends Pick<Offer, 'lineName' | 'headsign'> {
  readonly from: NamedStop;
}

export interface NamedJourney extends Signed {
  readonly to: NamedStop;
}

/** The part of the catalogue that a page or a message has loaded. */
export interface KnownStations {
  withCode(code: string): Station | undefined;
  withName(name: string): Station | undefined;
}

/** A station that is not known keeps the timetable's name. */
export class Names {
  constructor(
    private readonly known: KnownStations,
    private readonly language: string,
  ) {}

  /** @param stop Its `station` may be a name. The code is then never added, because it could be that of a namesake. */
  stop({ station: code, name }: NamedStop): string {
    const station = this.known.withCode(code);
    if (station === undefined) return name === code ? this.#asStation(name) : name || code;
    // A station that was registered without a name has its code as its name.
    const shown = stationName(station, this.language);
    return shown === code ? name || code : shown;
  }

  /** Returns the journey with the line name and the headsign translated. A headsign without a translation is usually a station's name. */
  signs<Journey extends Signed>(journey: Journey): Journey {
    const { lineName, headsign } = journey;
    const station = this.known.withCode(journey.from.station);
    const translate = (text: string): string | undefined =>
      station && translationOf(station, text, this.language);
    const line = lineName && (translate(lineName) ?? lineName);
    const towards = headsign && (translate(headsign) ?? this.#asStation(headsign));
    if (line === lineName && towards === headsign) return journey;
    return { ...journey, ...(lineName && { lineName: line }), ...(headsign && { headsign: towards }) };
  }

  /** Returns a copy with the stations and the signs translated. */
  journey<Journey extends NamedJourney>(journey: Journey): Journey {
    const { from, to } = journey;
    return {
      ...this.signs(journey),
      from: { ...from, name: this.stop(from) },
      to: { ...to, name: this.stop(to) },
    };
  }

  #asStation(name: string): string {
    const station = this.known.withName(name);
    return station === undefined ? name : nameIn(station, this.language);
  }
}

/** The most stations that one lookup takes. */
const LOOKUP_MAX = 64;
/** The timeout is short, because a ticket is valid with the timetable's names too. */
const LOOKUP = { timeoutMs: 1_000 } as const;

/** @param tickets If it is undefined or a lookup fails, the timetable's names are shown. */
export async function lookUpNames(
  tickets: Pick<RailkvClient['tickets'], 'stations'> | undefined,
  shown: readonly (NamedJourney | NamedStop)[],
  language: string,
): Promise<Names> {
  const [byCode, byName] = [new Map<string, Station>(), new Map<string, Station>()];
  const lookUp = async (texts: readonly string[]): Promise<void> => {
    const asked = [...new Set(texts)];
    while (tickets !== undefined && asked.length > 0)
      for (const { station } of await tickets.stations(asked.splice(0, LOOKUP_MAX), LOOKUP)) {
        if (station === undefined) continue;
        byCode.set(station.code, station);
        if (!byName.has(station.name)) byName.set(station.name, station);
      }
  };
  try {
    await lookUp(
      shown.flatMap((each) => ('from' in each ? [each.from.station, each.to.station] : each.station)),
    );
    // A headsign is looked up only if it may have a translation, because a node searches for similar names if it is no station's.
    const isTranslated = [...byCode.values()].some(({ translations }) => translations !== undefined);
    const headsigns = shown.flatMap((each) => ('from' in each && each.headsign) || []);
    await lookUp(headsigns.filter((text) => !byName.has(text) && (isTranslated || NOT_LATIN.test(text))));
  } catch (error) {
    if (!(error instanceof RailkvError)) throw error;
  }
  return new Names({ withCode: (code) => byCode.get(code), withName: (name) => byName.get(name) }, language);
}

type Departure = Pick<Offer, 'run' | 'trainName' | 'from' | 'departureMs'> & { readonly timezone?: string };

/** The name of a train for pages and messages. `trainNameOf` returns the bare name, for data and comparisons. */
export const shownTrainName = (train: NamedTrain): string => isolate(trainNameOf(train));

/** Like `shownTrainName`, for the label that staff see. */
export const shownTrainLabel = ({ run, trainName }: NamedTrain): string =>
  trainLabelOf({ run: { train: isolate(run.train) }, trainName: trainName && isolate(trainName) });

/** Names a train in a text that shows no time. Several trains may share a display name, so its departure follows: `Coast 08:00`. */
export function timedTrainName({ run, trainName, from, departureMs, timezone }: Departure): string {
  if (trainName === undefined) return isolate(run.train);
  return `${isolate(trainName)} ${timeIn(from.timezone || timezone || 'UTC', departureMs)}`;
}

type Listed = Pick<
  Offer,
  'run' | 'trainName' | 'lineName' | 'headsign' | 'from' | 'to' | 'departureMs' | 'arrivalMs'
>;

const rowOf = (train: Listed): string =>
  [
    trainNameOf(train),
    train.lineName,
    train.headsign,
    train.from.station,
    train.departureMs,
    train.to.station,
    train.arrivalMs,
  ].join('\n');

/** If another train of a list has the same name, signs, stations and times, returns a copy whose name shows its key: `Coast (t2)`. */
export function distinctTrain<Train extends Listed>(train: Train, list: readonly Listed[]): Train {
  const { run, departureMs } = train;
  const twin = list.find(
    (other) => other !== train && other.departureMs === departureMs && rowOf(other) === rowOf(train),
  );
  if (twin === undefined) return train;
  return {
    ...train,
    trainName: `${trainNameOf(train)} (${twin.run.train === run.train ? run.line : run.train})`,
  };
}
