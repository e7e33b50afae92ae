import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { writeArchive, writeFeed, writeZip } from '../timetable/testing/feeds.js';
import { fareFilesIn, loadFares } from './fare-folder.js';
import { Fares } from './fares.js';
import { coveredLines } from './resolve-fares.js';
import { TimetableNames } from './timetable-names.js';

const FLAT = { 'fare_attributes.txt': 'fare_id,price,currency_type\nflat,30.00,EUR\n' };
const firstClass = (currency: string): string =>
  `from,to,class,fare,currency\nKöln Hbf,Berlin Hbf,first,55.00,${currency}\n`;

const [from, to] = [
  { station: 'K', name: 'Köln Hbf' },
  { station: 'B', name: 'Berlin Hbf' },
];
const NAMES = new TimetableNames(
  ['west', 'branch'].map((line) => ({ line, name: line })),
  [from, to].map(({ station: code, name }) => ({
    asked: name,
    station: { code, name },
    lines: code === 'K' ? ['west', 'branch'] : ['west'],
    near: [],
  })),
);

async function quotes(path: string): Promise<unknown[]> {
  const fares = new Fares(await loadFares(path), NAMES);
  const classes = ['first', 'second'];
  return classes.map((name) => fares.quote({ line: 'west', train: 'ICE1', from, to, classes }, name));
}
const amounts = (...each: number[]) => each.map((amount) => ({ kind: 'fare', amount }));

function folderWith(archives: Record<string, string>, table?: string): string {
  const folder = temporaryFolder();
  for (const [name, path] of Object.entries(archives)) copyFileSync(path, join(folder, name));
  if (table !== undefined) writeFileSync(join(folder, 'first.csv'), table);
  return folder;
}

describe('a GTFS feed as the fares of the order service', () => {
  it.each([writeFeed, writeZip])('prices every class, and covers only its own lines (%#)', async (write) => {
    const path = write(FLAT);
    expect(await quotes(path)).toEqual(amounts(3_000, 3_000));
    expect([...coveredLines(await loadFares(path), NAMES)]).toEqual(['west']);
  });

  it('gives way to a table in the same folder', async () => {
    const beside = folderWith({ 'gtfs.zip': writeZip(FLAT) }, firstClass('EUR'));
    expect(await quotes(beside)).toEqual(amounts(5_500, 3_000));
    const within = writeFeed({ ...FLAT, 'first.csv': firstClass('EUR') });
    expect(await quotes(within)).toEqual(amounts(5_500, 3_000));
  });

  it('is among the files that are watched for changes', () => {
    const path = writeFeed(FLAT);
    expect(fareFilesIn(path).files).toContain(join(path, 'fare_attributes.txt'));
  });

  it('is skipped with a note if it has no fares, as is an archive that is no feed', async () => {
    const archives = { 'gtfs.zip': writeZip({}), 'photos.zip': writeArchive({ 'a.jpg': 'x' }) };
    const { notes } = await loadFares(folderWith(archives, firstClass('EUR')));
    expect(notes).toEqual([expect.stringContaining('photos.zip'), expect.stringContaining('has no fares')]);
  });

  it.each([
    [() => writeFeed({}), 'the GTFS feed has no fares: add fare_attributes.txt'],
    [() => writeArchive({ 'a.jpg': 'x' }), 'has no timetable'],
    [() => writeFeed({ 'fare_attributes.txt': 'fare_id,price\na,1\n' }), 'fare_attributes.txt:1'],
    [() => writeFeed({ ...FLAT, 'first.csv': firstClass('CHF') }), 'must have the same currency'],
    [() => folderWith({ 'a.zip': writeZip(FLAT), 'b.zip': writeZip(FLAT) }), 'keep one of the two feeds'],
  ])('is refused with the cause (%#)', async (path, cause) => {
    await expect(loadFares(path())).rejects.toThrow(cause);
  });
});
