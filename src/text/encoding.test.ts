import iconv from 'iconv-lite';
import { describe, expect, it } from 'vitest';
import { decodeText, EncodingError, encodingNamed } from './encoding.js';

const rows = (...names: string[]): string => names.map((name, at) => `${at},${name}\n`).join('');
const GERMAN = rows('Köln Hbf', 'Düsseldorf Hbf', 'Gießen');
const POLISH = rows('Łódź Fabryczna', 'Kraków Główny');
const CHINESE = rows('北京南', '上海虹桥', '济南西', '南京南', '苏州北', '昆山南');

function failure(bytes: Buffer, named?: string): EncodingError {
  try {
    decodeText(bytes, named);
  } catch (error) {
    if (error instanceof EncodingError) return error;
    throw error;
  }
  throw new Error('it was read');
}

describe('a text', () => {
  it.each([
    ['utf8', GERMAN],
    ['utf8', CHINESE],
    ['utf-16', GERMAN],
    ['utf-16le', GERMAN],
    ['utf-16be', GERMAN],
    ['utf-32', GERMAN],
    ['windows-1252', GERMAN],
    ['macroman', GERMAN],
    ['windows-1250', POLISH],
    ['gb18030', CHINESE],
  ])('in %s is detected automatically', (encoding, text) => {
    expect(decodeText(iconv.encode(text, encoding))).toBe(text);
    expect(decodeText(iconv.encode(text, encoding, { addBOM: encoding.startsWith('utf') }))).toBe(text);
  });

  it.each([
    ['windows-1252', rows('Lyon', 'Genève'), '"Genève" in windows-1252, "Genčve" in windows-1250'],
    ['windows-1251', rows('Tver', 'Тверь'), '"Тверь" in windows-1251'],
    ['shift_jis', rows('Osaka', '東京', '新大阪'), '"東京" in shift_jis'],
    ['euc-kr', rows('Busan', '서울', '동대구'), '"서울" in euc-kr'],
  ])(
    'in %s that is ambiguous is not guessed, but is read if the encoding is given',
    (encoding, text, readings) => {
      const bytes = iconv.encode(text, encoding);
      expect(failure(bytes)).toMatchObject({ line: 2 });
      expect(failure(bytes).message).toContain(readings);
      expect(decodeText(bytes, encoding)).toBe(text);
    },
  );

  it('of two encodings is read in neither, even if one is named', () => {
    const bytes = Buffer.concat([Buffer.from(GERMAN), Buffer.from('9,Z\xfcrich\n', 'latin1')]);
    for (const named of [undefined, 'windows-1252'])
      expect(failure(bytes, named)).toMatchObject({
        line: 4,
        message: expect.stringContaining('although other lines are UTF-8') as string,
      });
  });

  it('that is invalid in the given code page is rejected with its line', () => {
    expect(failure(iconv.encode(rows('Tver', 'Ярославль'), 'windows-1251'), 'gb18030').line).toBe(2);
  });

  it('in GBK is not read as Big5 because of its punctuation or its placeholders', () => {
    const text = '订单{order}已经取消,票款将在三天内退回。如有问题,请联系车站。\n'.replaceAll(',', '\uff0c');
    expect(decodeText(iconv.encode(text, 'gbk'))).toBe(text);
  });

  it.each(['gbk', 'gb2312', 'cp936', undefined])(
    'with words that are valid UTF-8 by chance is read as %s',
    (named) => {
      const text = rows('太原', '泰山', '上海虹桥', '济南西');
      expect(decodeText(iconv.encode(text, 'gbk'), named)).toBe(text);
    },
  );

  it('in an undetectable encoding is rejected', () => {
    expect(failure(iconv.encode(GERMAN, 'cp850')).message).toContain('not valid in any supported encoding');
  });
});

it('an encoding name is accepted as spreadsheets spell it, and must be a text encoding', () => {
  expect(encodingNamed('Windows-1252')).toBe('windows-1252');
  for (const name of ['gbk', 'cp1250', 'latin1', 'macintosh']) expect(encodingNamed(name)).toBe(name);
  for (const name of ['hex', 'base64', 'utf-8', 'klingon']) expect(encodingNamed(name)).toBeUndefined();
});
