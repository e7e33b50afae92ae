import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import iconv from 'iconv-lite';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { temporaryFolder } from '../env/testing/temporary-folder.js';
import { findSecurity } from '../ops/launch/security.js';
import { findSeeds } from '../ops/launch/seeds.js';
import { readClusterFile } from '../ops/local-cluster/cluster-file.js';
import { readLayouts } from '../railway/timetable/layout/layout-file.js';
import { readKeyFile, readTextFile, TextFileError } from '../text/text-file.js';

function written(content: string | Buffer): string {
  const path = join(temporaryFolder(), 'file.yaml');
  writeFileSync(path, content);
  return path;
}

const FORMS: readonly (readonly [string, (text: string) => string | Buffer])[] = [
  ['a byte-order mark', (text) => `\ufeff${text}`],
  ['UTF-16', (text) => iconv.encode(text, 'utf-16')],
  ['ends of lines of Windows', (text) => text.replaceAll('\n', '\r\n')],
  ['ends of lines of old Macs', (text) => text.replaceAll('\n', '\r')],
  ['no-break spaces', (text) => text.replace(/^ +|(?<=: ?) /gm, (run) => '\u00a0'.repeat(run.length))],
];

describe.each(FORMS)('with %s', (_what, rewrite) => {
  it('cluster.yaml says the same to every command', () => {
    const path = written(rewrite(readFileSync('cluster.yaml', 'utf8')));
    const { config } = readClusterFile(path);
    expect({ ...config, file: '' }).toEqual({ ...readClusterFile('cluster.yaml').config, file: '' });
    const source = { cluster: undefined, config: path, env: {} };
    expect(findSeeds(source)).toEqual(config.nodes.map((node) => node.client));
    const nothing = { ca: undefined, cert: undefined, key: undefined, token: undefined };
    expect(findSecurity({ ...source, ...nothing })).toEqual({});
  });

  it('a layout file gives the same seats', () => {
    const sample = 'examples/layouts/china-high-speed.yaml';
    const path = written(rewrite(readFileSync(sample, 'utf8')));
    expect(readLayouts(path).layouts).toEqual(readLayouts(sample).layouts);
  });
});

it('cluster.yaml in GBK opens once RAILKV_ENCODING names that', () => {
  const path = written(
    iconv.encode(`# 节点\n${readFileSync('cluster.yaml', 'utf8')}brand: { name: 中国铁路 }\n`, 'gbk'),
  );
  expect(() => readClusterFile(path)).toThrow(`RAILKV_ENCODING=${path}=gb18030`);
  vi.stubEnv('RAILKV_ENCODING', `${path}=gb18030`);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(JSON.stringify(readClusterFile(path).config.brand)).toContain('中国铁路');
  expect(findSeeds({ cluster: undefined, config: path, env: {} })).toHaveLength(3);
});

it('a PEM file may have any line ends and remarks, but another secret must decode', () => {
  const pem = Buffer.from('f\xfcr n1\r-----BEGIN X-----\rAA\r', 'latin1');
  expect(readKeyFile(written(pem))).toContain('\n-----BEGIN X-----\nAA\n');
  expect(() => readKeyFile(written(Buffer.from('pa\xdfwort', 'latin1')))).toThrow('the text is not UTF-8');
});

describe('a text file', () => {
  it('that is not UTF-8 is rejected, unless its code page is given', () => {
    const path = written(iconv.encode('class: première\n', 'windows-1252'));
    expect(() => readTextFile(path)).toThrow(TextFileError);
    expect(() => readTextFile(path)).toThrow(`${path}:1: the text is not UTF-8`);
    expect(readTextFile(path, 'windows-1252')).toBe('class: première\n');
  });

  it('that does not exist is reported as missing', () => {
    expect(() => readTextFile('/nowhere/cluster.yaml')).toThrow(
      'cannot read /nowhere/cluster.yaml: there is no such file',
    );
  });
});
