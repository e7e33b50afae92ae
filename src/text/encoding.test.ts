import iconv from 'iconv-lite';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { checkedEncoding, decodeText, EncodingError, encodingNamed } from './encoding.js';
import { workbookFiles, zipOf } from './testing/archives.js';

const rows = (...names: string[]): string => names.map((name, at) => `${at},${name}\n`).join('');
const GERMAN = rows('Bonn', 'Köln Hbf', 'Düsseldorf Hbf', 'Gießen');
const CHINESE = rows('G1', '北京南', '泰山', '上海虹桥');

const read = (bytes: Buffer, encoding?: string, path = 'fares/a.csv'): string =>
  decodeText(bytes, { path, encoding });

function refusal(bytes: Buffer, encoding?: string): string {
  try {
    return `read as ${read(bytes, encoding)}`;
  } catch (error) {
    if (error instanceof EncodingError) return `${error.line}: ${error.message}`;
    throw error;
  }
}

afterEach(() => {
  vi.unstubAllEnvs();
});

describe('a text', () => {
  it.each(['utf-8', 'utf-16le', 'utf-16be', 'utf-32le', 'utf-32be'])(
    'is read by its byte order mark of %s, whatever encoding is named',
    (encoding) => {
      for (const named of [undefined, 'gbk'])
        expect(read(iconv.encode(CHINESE, encoding, { addBOM: true }), named)).toBe(CHINESE);
    },
  );

  it.each([
    ['windows-1252', `${GERMAN}4,5 € ’\n`],
    ['macroman', GERMAN],
    ['cp850', GERMAN],
    ['windows-1251', rows('Tver', 'Тверь')],
    ['gbk', CHINESE],
    ['cp936', CHINESE],
    ['shift_jis', rows('Osaka', '東京')],
  ])('in %s is refused with its line and both ways out, and is read if that is named', (encoding, text) => {
    const bytes = iconv.encode(text, encoding);
    expect(refusal(bytes)).toMatch(
      /^2: the text is not UTF-8, .*code page: save the file as UTF-8 .*RAILKV_ENCODING=fares\/a.csv=gb18030$/,
    );
    expect(read(bytes, encoding)).toBe(text);
  });

  it.each(['windows-1252', 'windows-1250', 'latin1', 'iso-8859-2', 'ascii'])(
    'is refused if it has a byte that %s does not define',
    (named) => {
      const bytes = iconv.encode(rows('Bonn', named === 'ascii' ? 'Köln' : 'München'), 'cp850');
      expect(refusal(bytes, named)).toContain(`2: the text is not valid ${named}`);
    },
  );

  it('that is a workbook is refused as one', () => {
    expect(refusal(zipOf(workbookFiles('')))).toContain('the file is a workbook');
  });

  it.each(['utf-16le', 'utf-16be'])('in %s without a mark is read only if that is named', (encoding) => {
    for (const text of [rows('Bonn'), CHINESE]) {
      const bytes = iconv.encode(text, encoding);
      for (const named of [undefined, 'windows-1252'])
        expect(refusal(bytes, named)).toContain('UTF-16 without a byte order mark');
      expect(read(bytes, encoding)).toBe(text);
    }
  });

  it.each(['gbk', 'windows-1252', 'utf-16le'])('in UTF-8 is refused as %s, unless it is ASCII', (named) => {
    for (const text of [GERMAN, CHINESE, 'é'])
      expect(refusal(Buffer.from(text), named)).toContain(`is UTF-8, but its encoding is named as ${named}`);
    expect(read(Buffer.from(rows('Bonn')), named)).toBe(rows('Bonn'));
  });

  it.each([
    [GERMAN, 'windows-1252'],
    [CHINESE, 'gbk'],
  ])('that joins UTF-8 and a code page is read as neither', (text, encoding) => {
    const bytes = Buffer.concat([Buffer.from(text), iconv.encode(text, encoding)]);
    expect(refusal(bytes)).toMatch(/^6: the text is not UTF-8/);
    expect(refusal(bytes, encoding)).toMatch(/^2: this line is UTF-8 and others are not/);
  });

  it('is refused if it contradicts the named encoding or its mark', () => {
    const russian = iconv.encode(rows('Tver', 'Ярославль'), 'windows-1251');
    expect(refusal(russian, 'gb18030')).toMatch(/^2: the text is not valid gb18030/);
    expect(refusal(Buffer.concat([Buffer.from('\ufeff'), russian]), 'windows-1251')).toMatch(/^2: .*mark/);
    expect(refusal(iconv.encode(GERMAN, 'utf-16').subarray(0, -1))).toContain('cut off');
  });

  it('in UTF-8 may contain the replacement character', () => {
    expect(read(Buffer.from('a\ufffd'))).toBe('a\ufffd');
  });

  it('gets the same verdict wherever its stream is cut', async () => {
    const text = `${CHINESE}4,🚄é`;
    const cases = [
      [Buffer.from(text), undefined, 'utf-8'],
      [Buffer.from(text), 'gbk', 2],
      [Buffer.from(text).subarray(0, -1), undefined, 5],
      [iconv.encode(text, 'gb18030'), 'gb18030', 'gb18030'],
    ] as const;
    for (const [bytes, encoding, verdict] of cases)
      for (let at = 4; at < bytes.length; at += 1) {
        const chunks = async function* () {
          yield* [bytes.subarray(0, at), bytes.subarray(at, at + 1), bytes.subarray(at + 1)];
        };
        const found = checkedEncoding(chunks(), { path: 'a', encoding });
        expect(await found.catch((error: EncodingError) => error.line)).toBe(verdict);
      }
  });
});

describe('RAILKV_ENCODING', () => {
  it('names files and folders, of which the nearest applies, before any option', () => {
    vi.stubEnv('RAILKV_ENCODING', 'fares=GBK,fares/a,b.csv=windows-1252');
    expect(read(iconv.encode(CHINESE, 'gbk'), 'big5')).toBe(CHINESE);
    expect(read(iconv.encode(GERMAN, 'windows-1252'), undefined, 'fares/a,b.csv')).toBe(GERMAN);
    expect(read(Buffer.from(CHINESE), undefined, 'fares2/a.csv')).toBe(CHINESE);
  });

  it.each([
    ['gbk', "has 'gbk', which is not PATH=ENCODING"],
    ['fares=klingon', 'names klingon, which is not a supported encoding'],
  ])('is refused as %s', (value, message) => {
    vi.stubEnv('RAILKV_ENCODING', value);
    expect(() => read(Buffer.from('a'))).toThrow(message);
  });
});

it('an encoding name is accepted as spreadsheets spell it, and must be a text encoding', () => {
  const names = ['Windows-1252', 'UTF8', 'latin1'].map((name) => encodingNamed(name, '--encoding'));
  expect(names).toEqual(['windows-1252', 'utf-8', 'latin1']);
  for (const name of ['hex', 'base64', 'utf-7'])
    expect(() => encodingNamed(name, '--encoding')).toThrow('not a supported encoding');
});
