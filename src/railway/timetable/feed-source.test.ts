import { appendFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { readTimetable } from './read-timetable.js';
import { DEFAULTS, GOOD_FEED, namesOf, planOf, writeArchive, writeFeed, writeZip } from './testing/feeds.js';

const OLD = String(GOOD_FEED['trips.txt']).replace('ICE1', 'OLD1');
const within = (folder: string, files: Readonly<Record<string, string | Uint8Array | undefined>> = {}) =>
  Object.fromEntries(
    Object.entries({ ...GOOD_FEED, ...files }).map(([name, text]) => [`${folder}${name}`, text]),
  );
const trainsAt = async (path: string) => namesOf(await readTimetable(path, DEFAULTS));

/** Writes the files to a folder, whatever their paths. */
function writeFolder(files: Readonly<Record<string, string | Uint8Array | undefined>>): string {
  const folder = temporaryFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(join(folder, path, '..'), { recursive: true });
    writeFileSync(join(folder, path), text ?? '');
  }
  return folder;
}

describe.each([
  ['a folder', writeFolder],
  ['a zip file', writeArchive],
])('%s', (_what, write) => {
  it('with another feed further in is read at its top', async () => {
    const path = write({ ...within('old/', { 'trips.txt': OLD }), ...GOOD_FEED });
    const reversed = write({ ...GOOD_FEED, ...within('old/', { 'trips.txt': OLD }) });
    const trains = namesOf(await planOf({}));
    expect(await trainsAt(path)).toEqual(trains);
    expect(await trainsAt(reversed)).toEqual(trains);
  });

  it('with one feed one folder further in is read there, beside what macOS adds', async () => {
    const extra = {
      '__MACOSX/gtfs/._stops.txt': 'x',
      '.DS_Store': 'x',
      'gtfs/.DS_Store': 'x',
      'read me.md': 'x',
    };
    expect(await trainsAt(write({ ...extra, ...within('gtfs/') }))).toEqual(namesOf(await planOf({})));
  });

  it('with two feeds is refused by their names', async () => {
    const path = write({ ...within('rail/'), ...within('bus/') });
    await expect(readTimetable(path, DEFAULTS)).rejects.toThrow(
      /has 2 timetables, (rail\/, bus|bus\/, rail)\//,
    );
  });

  it('takes capital names and .csv, and the name of the specification where a file is there twice', async () => {
    const { 'stops.txt': stops, 'trips.txt': trips, ...rest } = GOOD_FEED;
    const renamed = { ...rest, 'STOPS.TXT': stops, 'Trips.csv': trips };
    const trains = namesOf(await planOf({}));
    expect(await trainsAt(write(renamed))).toEqual(trains);
    expect(await trainsAt(write({ ...renamed, 'trips.txt': trips, 'Trips.csv': OLD }))).toEqual(trains);
    await expect(readTimetable(write({ ...renamed, 'TRIPS.txt': OLD }), DEFAULTS)).rejects.toThrow(
      /both may be trips\.txt: keep one/,
    );
  });

  it('without a required file reports files with similar names', async () => {
    const { 'stops.txt': stops, ...rest } = GOOD_FEED;
    await expect(readTimetable(write({ ...rest, 'stops.xlsx': stops }), DEFAULTS)).rejects.toThrow(
      'stops.txt: MISSING_FILE: the feed has no stops.txt, but has stops.xlsx',
    );
  });

  it.each([
    'calendar_dates (1).txt',
    'calendar_dates.txt.txt',
    'calendar_dates - Copy.txt',
    'Calendar Dates.xlsx',
    'changes/calendar_dates.txt',
  ])('does not ignore cancellations in a file named %s', async (name) => {
    const { 'calendar_dates.txt': dates, ...rest } = GOOD_FEED;
    await expect(readTimetable(write({ ...rest, [name]: dates }), DEFAULTS)).rejects.toThrow(
      `has no calendar_dates.txt, but has ${name}: rename it to calendar_dates.txt, or remove it`,
    );
  });

  it('without a feed says what a feed is, or which archives it has', async () => {
    await expect(readTimetable(write({ 'a.txt': 'x' }), DEFAULTS)).rejects.toThrow(
      /has no timetable: expected a folder or zip file with stops\.txt.*; it has a\.txt/,
    );
    await expect(readTimetable(write({ 'gtfs.zip': 'x' }), DEFAULTS)).rejects.toThrow(
      'no timetable, only archives (gtfs.zip): import one of them',
    );
  });
});

describe('a zip file', () => {
  it('may have been made with backslashes', async () => {
    expect(await trainsAt(writeArchive(within('gtfs\\')))).toEqual(namesOf(await planOf({})));
  });

  it('with two files of one path is refused where they differ', async () => {
    const twice = (text: string | Uint8Array | undefined): string => {
      const path = writeArchive({ ...GOOD_FEED, 'tripz.txt': text });
      writeFileSync(
        path,
        readFileSync(path).toString('latin1').replaceAll('tripz.txt', 'trips.txt'),
        'latin1',
      );
      return path;
    };
    expect(await trainsAt(twice(GOOD_FEED['trips.txt']))).toEqual(namesOf(await planOf({})));
    await expect(readTimetable(twice(OLD), DEFAULTS)).rejects.toThrow(
      'has two different files named trips.txt',
    );
  });

  it('that is corrupt is rejected, wherever the corruption is', async () => {
    const whole = readFileSync(writeZip({}));
    const path = join(temporaryFolder(), 'feed.zip');
    const refusal = async (bytes: Buffer): Promise<unknown> => {
      writeFileSync(path, bytes);
      return await readTimetable(path, DEFAULTS).catch((error: unknown) => error);
    };
    expect(await refusal(whole.subarray(0, whole.length / 2))).toMatchObject({
      message: expect.stringContaining('truncated: download it again') as string,
    });
    // The checksum of the first file, in the directory at the end.
    const changed = Buffer.from(whole);
    const entry = whole.indexOf('PK\x01\x02', 0, 'latin1');
    changed.writeUInt32LE(1, entry + 16);
    expect(await refusal(changed)).toMatchObject({
      name: 'TimetableError',
      message: expect.stringMatching(/corrupt/) as string,
    });
    const locked = Buffer.from(whole);
    locked.writeUInt16LE(0x801, entry + 8);
    expect(await refusal(locked)).toMatchObject({ message: expect.stringContaining('password') as string });
  });
});

it('a single feed file passed instead of its folder is distinguished from a corrupt archive', async () => {
  const folder = writeFeed({});
  await expect(readTimetable(join(folder, 'stops.txt'), DEFAULTS)).rejects.toThrow(
    `pass its folder, ${folder}`,
  );
  renameSync(join(folder, 'stops.txt'), join(folder, 'stops.dat'));
  await expect(readTimetable(join(folder, 'stops.dat'), DEFAULTS)).rejects.toThrow(/it is not a zip file/);
});

it.each(['\n', '\r\n<!DOCTYPE html><html></html>\r\n', '\0'.repeat(10_000)])(
  'reads a zip file with bytes after its end (%#)',
  async (tail) => {
    const path = writeZip({});
    appendFileSync(path, tail);
    expect(await trainsAt(path)).toEqual(namesOf(await planOf({})));
  },
);
