import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import iconv from 'iconv-lite';
import { afterEach, expect, it, vi } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { contentToCopy } from '../../ops/deploy/plan/source-files.js';
import { writeZip } from '../../railway/timetable/testing/feeds.js';
import { readYamlFile } from '../../text/yaml-source.js';
import { inputsOf, undecodableFiles } from './undecodable-files.js';

const TEXT = '北京南\n';
const GBK = iconv.encode(TEXT, 'gbk');

function folderWith(files: Readonly<Record<string, string | Buffer>>): string {
  const folder = temporaryFolder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

async function named(folder: string): Promise<string[]> {
  const found = await undecodableFiles(inputsOf(readYamlFile(join(folder, 'cluster.yaml')), folder));
  return found.map(({ path }) => relative(folder, path)).sort();
}

afterEach(() => {
  vi.unstubAllEnvs();
});

it('names every file of a cluster file that cannot be decoded, until its encoding is named', async () => {
  const folder = folderWith({
    'cluster.yaml':
      'services: { fares: fares, rules: rules.yaml, messages: texts, mail: { passwordFrom: secret } }',
    'fares/a.csv': GBK,
    'fares/b.csv': TEXT,
    'fares/map.png': GBK,
    'rules.yaml': GBK,
    'texts/zh/sold.txt': GBK,
    secret: GBK,
  });
  expect(await named(folder)).toEqual(['fares/a.csv', 'rules.yaml', 'secret', 'texts/zh/sold.txt']);
  vi.stubEnv('RAILKV_ENCODING', `${folder}=gbk`);
  expect(await named(folder)).toEqual(['fares/b.csv']);
});

it('names the files of a UTF-8 feed that is followed as GBK', async () => {
  const folder = folderWith({
    'cluster.yaml':
      'deploy: { timetable: { feed: feed.zip, layout: seats.yaml, options: [--encoding=gbk] } }',
    'feed.zip': readFileSync(writeZip({})),
    'seats.yaml': GBK,
  });
  expect(await named(folder)).toEqual(['feed.zip/routes.txt', 'feed.zip/stops.txt']);
});

it('copies a text with a named encoding to the machines as UTF-8, and refuses such an archive', () => {
  const folder = folderWith({ 'a.csv': GBK, 'b.xlsx': GBK, 'c.zip': GBK });
  expect(contentToCopy(join(folder, 'a.csv'))).toEqual(GBK);
  vi.stubEnv('RAILKV_ENCODING', `${folder}=gbk`);
  expect(contentToCopy(join(folder, 'a.csv')).toString()).toBe(`\ufeff${TEXT}`);
  expect(contentToCopy(join(folder, 'b.xlsx'))).toEqual(GBK);
  expect(() => contentToCopy(join(folder, 'c.zip'))).toThrow('cannot be converted');
});
