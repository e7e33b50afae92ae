import { describe, expect, it } from 'vitest';
import { cutPlainKeys } from './plain-key-cut.js';

/** Each key equally often, in turn. */
const inTurn = (keys: readonly string[]): string[] =>
  Array.from({ length: 240 }, (_, at) => keys[at % keys.length] ?? '');
const cut = (samples: readonly string[]): string | undefined => cutPlainKeys(samples, 0.75);
const numbered = (prefix: string, at: number): string => `${prefix}${String(at).padStart(6, '0')}`;

describe('the cut between plain keys', () => {
  it('is the shortest prefix that leaves half of the load on each side', () => {
    expect(cut(inTurn(['user/anna', 'user/bert', 'user/carl', 'user/dora']))).toBe('user/c');
    expect(cut(inTurn(['seat', 'seats/12']))).toBe('seats');
  });

  it('is a short prefix near the middle rather than a long one exactly there', () => {
    const keys = ['a1', 'a2', 'a3', 'a4', 'long-name-1', 'long-name-2', 'x1', 'x2', 'x3', 'x4'];
    expect(cut(inTurn(keys))).toBe('l');
  });

  it('follows the order of UTF-8 and never divides a character', () => {
    expect(cut(inTurn(['\uFFFDa', '😀a']))).toBe('😀');
    expect(cut(inTurn(['😀a', '😁a']))).toBe('😁');
    expect(cut(inTurn(['a', '\uFEFFa']))).toBeUndefined();
  });

  it('does not exist when one key has most of the load', () => {
    expect(cut(inTurn(['a', 'hot', 'hot', 'hot', 'hot', 'hot', 'hot', 'z']))).toBeUndefined();
  });

  it('does not exist among ascending keys, but lies between two such series', () => {
    expect(cut(Array.from({ length: 240 }, (_, at) => numbered('log/', at)))).toBeUndefined();
    const two = Array.from({ length: 240 }, (_, at) => numbered(at % 2 === 0 ? 'in/' : 'out/', at));
    expect(cut(two)).toBe('o');
  });

  it('never contains the whole name of a buyer', () => {
    expect(cut(inTurn(['railkv/orders/alice/0', 'railkv/orders/bob/0']))).toBe('railkv/orders/b');
    expect(cut(inTurn(['railkv/contact/bob', 'railkv/orders/bob/0']))).toBe('railkv/o');
    expect(cut(inTurn(['railkv/orders/alice/0', 'railkv/orders/alice/1']))).toBeUndefined();
    expect(cut(inTurn(['railkv/contact/bob1', 'railkv/contact/bob2']))).toBeUndefined();
  });
});
