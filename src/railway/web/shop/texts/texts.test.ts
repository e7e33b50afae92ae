import { describe, expect, it } from 'vitest';
import { ERRORS, RailkvError, type Reason } from '../../../../client/index.js';
import { FORMAT_IN } from '../../../sales/texts/format.js';
import { KEY_OPERATIONS } from '../../api/key-operations.js';
import { OPERATIONS } from '../../api/operations.js';
import { REASON_TEXTS, statusOf } from '../../api/reasons.js';
import { errorText, isRefusal } from './error-texts.js';
import { TEXTS } from './texts.js';

const HAN = /\p{Script=Han}/u;
const REASONS = Object.keys(ERRORS) as Reason[];
const errorOf = (reason: Reason, metadata = {}): RailkvError =>
  new RailkvError(reason, 'at 10.0.0.7', { metadata });

describe('the texts', () => {
  it('are Chinese in the Chinese column, and only there', () => {
    const misplaced = (language: 'en' | 'zh'): string[] =>
      Object.entries(TEXTS)
        .filter(([, text]) => HAN.test(String(text[language])) !== (language === 'zh'))
        .map(([name]) => name);
    expect([...misplaced('en'), ...misplaced('zh')]).toEqual([]);
  });

  it('cover every error reason in both languages, even without metadata, and never quote its message', () => {
    for (const error of REASONS.map((reason) => errorOf(reason))) {
      const [en, zh] = [errorText(error, 'en'), errorText(error, 'zh')];
      expect([HAN.test(en), HAN.test(zh)], error.reason).toEqual([false, true]);
      expect(en + zh, error.reason).not.toMatch(/10\.0\.0\.7|undefined|NaN/);
    }
  });

  it('explain every refusal that the HTTP API explains, apart from those of keys', () => {
    const isOfKeys = (reason: Reason): boolean => {
      const causes = OPERATIONS.filter(({ refusals }) => refusals.some((each) => each === reason));
      return causes.length > 0 && causes.every((operation) => KEY_OPERATIONS.includes(operation));
    };
    const refusals = REASONS.filter(
      (reason) => reason in REASON_TEXTS && !isOfKeys(reason) && [409, 410, 422].includes(statusOf(reason)),
    );
    expect(refusals.length).toBeGreaterThan(15);
    expect(refusals.filter((reason) => !isRefusal(errorOf(reason)))).toEqual([]);
  });

  it('count no error as a refusal that may have had an effect', () => {
    expect(
      REASONS.filter((reason) => isRefusal(errorOf(reason)) && ERRORS[reason].retry !== 'never'),
    ).toEqual([]);
  });
});

describe('money', () => {
  it.each([
    [55_300, 'CNY', '¥553.00'],
    [27_650, 'CNY', '¥276.50'],
    [14_720, 'JPY', '¥14,720'],
    [12_500, 'KWD', 'KWD\u00a012.500'],
  ])('shows %i %s as %s', (amount, currency, shown) => {
    expect(FORMAT_IN.en.money(amount, currency)).toBe(shown);
  });
});
