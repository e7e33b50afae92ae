/**
 * Groups the stations of a feed into cities, and derives the pinyin of Chinese names.
 *
 * Every distance is measured from a city's main station and never from another member, so cities do not chain along a line.
 */
import { compareText } from '../../env/sorted.js';
import { ALTERNATIVE_NAMES_MAX, beginsWith, foldName } from '../../rules/stations/station-names.js';
import { distanceKm, NEARBY_KM, ONE_STATION_KM, type SearchFields } from '../../rules/stations/stations.js';
import { isChinese, type Translation } from '../../rules/stations/translations.js';
import { NAME_LENGTH_MAX } from '../../rules/trains/run-limits.js';
import { isGiven, readTable } from './csv-table.js';
import type { FeedSource } from './feed-source.js';
import type { Findings } from './finding.js';
import { groupBy } from './group-by.js';
import type { FeedStation } from './stations.js';

const FILE = 'cities.txt';
/** In China, a station that bears a city's name may lie far outside it, as new high-speed stations and airports do. */
const NAMESAKE_KM = 60;
const HAN = /^\p{Script=Han}+$/u;
/** Words that begin the names of many unrelated places. */
const GENERIC =
  `bad sankt sint sainte? sant[ao]? san são ste? gare estaci[oó]n stazione bahnhof l[aeo]s? el den? du the
  new old great little upper lower north south east west [nsew] central grand high long neu alt groß gross klein ober nieder
  fort ft port pt point mount mt mountain monte? glen lake river valley forest spring cape bay park pont villa castle market
  sports? stadium airport terminal university college convention civic medical city town downtown union main avenue
  club camp lac rivi[eè]re baie cap port[ae] puert[ao] piazza pla[zç]a place via vila nov[aáoéý] nuov[ao] nuev[ao] now[aey] star[aáeéyý]
  нов(?:ый|ая|ое|ые|ий|а|о|и) стар(?:ый|ая|ое|ые|ий|а|о|и) (?:верх|ниж)н(?:ий|яя|ее) больш(?:ой|ая|ое|ие) мал(?:ый|ая|ое|ые)
  велик(?:ий|ая|ие|а|о) красн(?:ый|ая|ое) горн[аио] долн[аио] свет[аи] санкт усть станция платформа вокзал
  [αά]γ[ιί](?:ος|α|οι) ν[εέ](?:ος|α|ο) [αά]νω κ[αά]τω
  כפר קריי?ת בית תל רמת באר ראש גבעת הר עין נוו?ה מעלה מגדל מרכז תחנת
  كفر قرية مدينة محطة سيدي عين بئر [أا]بو [أا]م بني دير ر[أا]س تل وادي`
    .split(/\s+/)
    .join('|');
const IS_GENERIC = new RegExp(`^(?:${GENERIC})$`, 'iu');
/** The first word of a name, with any generic words before it, as in `Bad Ems` and `Mt Vernon`. */
const FIRST_WORD = new RegExp(String.raw`^(?:(?:${GENERIC})[\s.-]+)*[^\s,(/-]+`, 'iu');

/** Words that follow the name of a town in the names of its stations. */
const STATION_WORDS =
  `hbf hb hauptbahnhof bahnhof bf hl hlavn[aáí] gł g[lł][oó]wn[aey] glavni centr[aá]+le?(?:en)? centr(?:e|um|o) cent(?:er|ar) c cs
  station stazione estaci[oó]n gare porta puerta st[aá]nica zast[aá]vka n[aá]draží m[eě]sto miasto stadt ville city town union main
  north south east west nord s[uü]d est ouest ost oost zuid noord norte sur sever juh jih východ západ
  (?:wschod|zachod)ni[ae]? (?:północ|połud)n\\p{L}+ upper lower airport flughafen a[eé]roporto? aeropuerto parkway junction bridge terminal
  главн(?:ый|ая) пасс(?:ажирск(?:ий|ая))? вокзал центр מרכז צפון דרום מזרח מערב`
    .split(/\s+/)
    .join('|');
const AFTER_TOWN = new RegExp(
  String.raw`(?:[\s/-]+(?:${STATION_WORDS})(?![\p{L}\p{N}])|\s+\p{Pd}\s|\s*[(,]).*`,
  'iu',
);

/** The codes of the first and the last station of a trip. */
export type Termini = readonly [string, string];

interface CityFields extends SearchFields {
  /** The translations of the city's display name. */
  readonly translations?: readonly Translation[];
}

interface City {
  readonly main: FeedStation;
  readonly names: string[];
  readonly stations: FeedStation[];
}

/** Returns the part of a station's name that names its town: 北京 of 北京南, and Köln of Köln Hbf. */
const townOf = (name: string): string =>
  HAN.test(name) ? name.replace(/(?<=..)[东南西北]?站?$/u, '') : (FIRST_WORD.exec(name)?.[0] ?? name);

/**
 * @param stops The station of each stop_id.
 * @param termini Those of every trip.
 * @returns The fields of each station, by its code.
 */
export async function readCities(
  feed: FeedSource,
  findings: Findings,
  stops: ReadonlyMap<string, FeedStation>,
  termini: readonly Termini[],
): Promise<ReadonlyMap<string, CityFields>> {
  const stations = [...new Map([...stops.values()].map((each) => [each.code, each])).values()];
  const listed = isGiven(feed, FILE) ? await listedCities(feed, findings, stops) : [];
  const taken = new Set(listed.flatMap((city) => city.stations.map(({ code }) => code)));
  const located = stations.filter(({ code, coordinates }) => coordinates && !taken.has(code));
  const cities = [...listed, ...joinTermini(namesakes(located, termini), termini)];
  const spell = await speller(
    [...stations.map(({ name }) => name), ...listed.flatMap(({ names }) => names)],
    stations[0]?.language,
  );
  const cityOf = new Map<string, CityFields>();
  for (const { main, names, stations: members } of cities) {
    const cityNames = [...new Set([...names, ...names.flatMap(spell)])].slice(0, ALTERNATIVE_NAMES_MAX);
    const translations = [main, ...members].flatMap((station) => cityTranslations(station, names[0]!));
    for (const { code, name } of members)
      cityOf.set(code, {
        city: main.code,
        cityNames,
        ...(taken.has(code) && { cityListed: true }),
        ...(name !== names[0] && { translations }),
      });
  }
  return new Map(
    stations.map(({ code, name, coordinates }) => {
      const spellings = spell(name);
      return [
        code,
        {
          ...cityOf.get(code),
          ...(spellings.length > 0 && { spellings }),
          ...(coordinates && { coordinates }),
        },
      ];
    }),
  );
}

async function listedCities(
  feed: FeedSource,
  findings: Findings,
  stops: ReadonlyMap<string, FeedStation>,
): Promise<City[]> {
  const cities = new Map<string, City>();
  const listed = new Map<string, string>();
  const spellings = new Map<string, string>();
  for await (const row of readTable(feed, FILE, { required: ['city_name', 'stop_id'] }, findings)) {
    const [written, id] = [row.get('city_name').replace(/\p{Zs}+/gu, ' '), row.get('stop_id')];
    // Accents count, because they may be all that distinguishes two towns.
    const key = written
      .normalize('NFKC')
      .replace(/\p{Cf}/gu, '')
      .toLowerCase();
    const name = spellings.getOrInsert(key, written);
    const station = stops.get(id);
    if (station === undefined)
      findings.warn('UNKNOWN_STOP', FILE, row.line, `stop ${id} is not in stops.txt: the row is left out`);
    else if (name === '' || name.length > NAME_LENGTH_MAX || /\p{Cc}/u.test(name))
      findings.warn(
        'BAD_VALUE',
        FILE,
        row.line,
        `city_name needs 1 to ${NAME_LENGTH_MAX} printable characters: the row is left out`,
      );
    else if ((listed.get(station.code) ?? name) !== name)
      findings.warn(
        'DUPLICATE_ID',
        FILE,
        row.line,
        `stop ${id} is already in ${listed.get(station.code)}: the row is left out`,
      );
    else {
      const city = cities.getOrInsert(name, { main: station, names: [name], stations: [] });
      city.stations.push(station);
      if (townOf(station.name) === name) city.names.push(...townNames(station));
      listed.set(station.code, name);
    }
  }
  return [...cities.values()];
}

/** Returns the town's name and its translations. `Beijingnan` translates only the station 北京南, but `Beijing South` gives `Beijing`. */
function townNames({ name, also, ids }: FeedStation): string[] {
  const town = townOf(name);
  const translations = also.filter((each) => !ids.includes(each) && !/\d/.test(each));
  return [
    town,
    ...(town === name ? translations : translations.filter((each) => townOf(each) !== each).map(townOf)),
  ];
}

/** Derives the translations of a city's name from those of a station, as `townNames` does. */
function cityTranslations({ name, translations }: FeedStation, of: string): Translation[] {
  if (name === of) return translations.map((each) => ({ ...each, of }));
  if (townOf(name) !== of) return [];
  return translations.flatMap(({ language, text }) =>
    townOf(text) === text ? [] : { language, text: townOf(text), of },
  );
}

/**
 * Returns a function that gives the town which a station's name proves: the part before a word such as Hbf or North, or before a bracket,
 * a comma or a dash, or else the whole name.
 *
 * A common first word proves nothing, because Tatranská Lomnica and Tatranská Polianka are two villages. It is a town only if
 * different trains end at two of its stations, as at Manchester Piccadilly and Manchester Victoria.
 */
function provenTowns(
  stations: readonly FeedStation[],
  termini: readonly Termini[],
): (station: FeedStation) => string {
  const ends = groupBy(termini, (codes) => codes);
  const endsByWord = groupBy(stations, ({ code, name }) => (ends.has(code) ? [foldName(townOf(name))] : []));
  return (station) => {
    const { code, name } = station;
    const word = townOf(name);
    const isApart = (other: FeedStation): boolean =>
      distanceKm(station, other) <= NEARBY_KM &&
      ends.get(code)?.every((codes) => !codes.includes(other.code)) === true;
    if (HAN.test(name) || endsByWord.get(foldName(word))?.some(isApart)) return word;
    return word + name.slice(word.length).replace(AFTER_TOWN, '');
  };
}

/** Groups the nearby stations whose names begin with the same town. The station with the shortest town and name is the main one. */
function namesakes(stations: readonly FeedStation[], termini: readonly Termini[]): City[] {
  const provenTown = provenTowns(stations, termini);
  const named = stations
    .map((station) => ({ station, town: foldName(provenTown(station)) }))
    .sort(
      (a, b) =>
        a.town.length - b.town.length ||
        a.station.name.length - b.station.name.length ||
        compareText(a.station.code, b.station.code),
    );
  return [...groupBy(named, ({ town }) => [town.slice(0, 2)]).values()].flatMap((similar) => {
    const cities: (City & { readonly town: string })[] = [];
    for (const { station, town } of similar) {
      const city = cities.find(
        (each) =>
          beginsWith(town, each.town) &&
          (town === each.town || !IS_GENERIC.test(each.town)) &&
          distanceKm(each.main, station) <= (isChinese(station) ? NAMESAKE_KM : NEARBY_KM),
      );
      if (city === undefined)
        cities.push({ town, main: station, names: townNames(station), stations: [station] });
      else city.stations.push(station);
    }
    return cities.map(namedInFull);
  });
}

/** Names a city by all the words with which its stations begin, because the first may be half of a name, as in Jelenia Góra. */
function namedInFull(city: City): City {
  const { main, stations, names } = city;
  if (stations.length === 1) return city;
  const isOnePlace = stations.every((each) => distanceKm(main, each) <= ONE_STATION_KM);
  const common =
    [...main.name.matchAll(/[^\s,/-]+/g)]
      .map(({ 0: word, index }) => ({ word, start: main.name.slice(0, index + word.length) }))
      // Paris Gare de Lyon and Paris Gare du Nord are in Paris.
      .filter(({ word, start }) => isOnePlace || start === main.name || !IS_GENERIC.test(word))
      .findLast(({ start }) => stations.every(({ name }) => beginsWith(foldName(name), foldName(start))))
      ?.start ?? '';
  return !isChinese(main) && common.length > names[0]!.length
    ? { ...city, names: [common, ...names.slice(1)] }
    : city;
}

/**
 * Adds a single station at which trains begin or end to a busier city nearby, as 汉口 to 武汉. A station that trains only pass through
 * stays apart, because on a dense network it is usually the next village. The rule applies only to Chinese names, because
 * elsewhere the termini of neighbouring branches are usually separate towns. The two ends of one train stay apart, because a search
 * for one of them would otherwise list the trains of both directions.
 */
function joinTermini(towns: readonly City[], termini: readonly Termini[]): City[] {
  const bothWays = termini.flatMap(([first, last]): Termini[] => [
    [first, last],
    [last, first],
  ]);
  const ends = groupBy(bothWays, ([code]) => [code]);
  const busiest = towns
    .map((town) => ({
      ...town,
      trips: town.stations.reduce((sum, { code }) => sum + (ends.get(code)?.length ?? 0), 0),
    }))
    .sort((a, b) => b.trips - a.trips || compareText(a.main.code, b.main.code));
  const cities: typeof busiest = [];
  for (const town of busiest) {
    const mayJoin = town.trips > 0 && town.stations.length === 1 && isChinese(town.main);
    const otherEnds = new Set(ends.get(town.main.code)?.map(([, code]) => code));
    const city = mayJoin
      ? cities.find(
          ({ main, stations }) =>
            isChinese(main) &&
            distanceKm(main, town.main) <= NEARBY_KM &&
            !stations.some(({ code }) => otherEnds.has(code)),
        )
      : undefined;
    if (city === undefined) cities.push(town);
    else {
      city.stations.push(town.main);
      // The feed does not show which of two similarly busy stations bears the city's name, so both names find the city.
      if (2 * town.trips >= city.trips) city.names.push(...town.names);
    }
  }
  return cities;
}

/** Returns a function that spells 北京南 as `Beijingnan` and `bjn`. The dictionary is large, so it is loaded only if a name needs it. */
async function speller(names: readonly string[], language = 'zh'): Promise<(name: string) => string[]> {
  if (!names.some((name) => HAN.test(name) && isChinese({ name, language }))) return () => [];
  const { pinyin } = await import('pinyin-pro');
  return (name) => {
    if (!HAN.test(name)) return [];
    const syllables = pinyin(name, { toneType: 'none', type: 'array' });
    const whole = syllables.join('').replace(/^./, (letter) => letter.toUpperCase());
    const initials = syllables.map(([letter]) => letter).join('');
    return [...new Set([whole, whole.replaceAll('ü', 'v'), initials])].filter(
      ({ length }) => length <= NAME_LENGTH_MAX,
    );
  };
}
