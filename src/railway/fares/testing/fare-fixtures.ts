/** Fare folders and a timetable in memory, for the tests of fares. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Line, RunDetail, RunKey, RunSummary, Station, StationLines } from '../../../client/index.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { foldName } from '../../../rules/stations/station-names.js';

export type Files = Readonly<Record<string, string | Buffer>>;

/** Writes files to a temporary folder, which is removed after the test. */
export function folderWith(files: Files): string {
  const folder = temporaryFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

/**
 * A timetable with one train on each line, and a first and a second class on each train. When a station is looked up, an exact
 * name takes precedence over one that matches only after normalisation.
 */
export class FakeTimetable {
  readonly stationsOf: Record<string, readonly Station[]> = {
    hill: [
      { code: 'ASH', name: 'Ashby', also: ['stop-1', 'Eschenau'] },
      { code: 'MUE', name: 'Münster' },
      { code: 'MUN', name: 'Munster' },
    ],
    lake: [
      { code: 'ASH', name: 'Ashby', also: ['stop-1', 'Eschenau'] },
      { code: 'ELM', name: 'Elm Quay' },
    ],
  };
  lookups = 0;

  readonly lines = async (): Promise<readonly Line[]> =>
    Object.keys(this.stationsOf).map((line, group) => ({ line, name: `The ${line} line`, group }));

  readonly stations = async (names: readonly string[]): Promise<readonly StationLines[]> => {
    this.lookups += 1;
    const all = [
      ...new Map(
        Object.values(this.stationsOf)
          .flat()
          .map((each) => [each.code, each]),
      ).values(),
    ];
    const called = (asked: string, form: (text: string) => string): Station[] =>
      all.filter(({ code, name, also = [] }) => [code, name, ...also].map(form).includes(form(asked)));
    return names.flatMap((asked): StationLines[] => {
      const found = [called(asked, String), called(asked, foldName)].find((each) => each.length > 0);
      if (found === undefined)
        return [{ asked, lines: [], near: all.filter(({ name }) => asked.startsWith(name)) }];
      const linesAt = ({ code }: Station): string[] =>
        Object.keys(this.stationsOf).filter((line) =>
          this.stationsOf[line]?.some((each) => each.code === code),
        );
      return found.map((station) => ({ asked, station, lines: linesAt(station), near: [] }));
    });
  };

  readonly runs = async function* (line: string): AsyncGenerator<RunSummary, void, undefined> {
    yield {
      run: { line, train: 'T1', date: '2030-01-01' },
      arrivalMs: Number.MAX_SAFE_INTEGER,
    } as RunSummary;
  };

  readonly run = async (run: RunKey): Promise<RunDetail> => {
    const stops = this.stationsOf[run.line]?.map(({ code, name }) => ({ station: code, name }));
    return { run, stops, inventory: [{ class: 'second' }, { class: 'first' }] } as unknown as RunDetail;
  };
}
