import { describe, expect, it } from 'vitest';
import { TOKEN_LENGTH_MAX } from '../../proto/principal.js';
import { readToken } from './token.js';

const NOW = 1_800_000_000_000;
const part = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const SIGNATURE = Buffer.from('good').toString('base64url');
const CLAIMS = { sub: 'alice', role: 'buyer', aud: 'main', exp: NOW / 1_000 + 60 };

function token(claims: object = CLAIMS, header: object = { alg: 'EdDSA' }): string {
  return `${part(header)}.${part(claims)}.${SIGNATURE}`;
}
const read = (text: string) =>
  readToken(text, 'main', NOW, (_, signature) => Buffer.from(signature).toString() === 'good');

describe('a token', () => {
  it('carries the caller, the role and the expiry time', () => {
    expect(read(token())).toEqual({
      caller: 'alice',
      role: 'buyer',
      cluster: 'main',
      expiresMs: NOW + 60_000,
      issuedMs: 0,
    });
  });

  it('with the role keys may be limited to prefixes', () => {
    expect(read(token({ ...CLAIMS, role: 'keys', prefixes: ['a/', 'b/'] })).prefixes).toEqual(['a/', 'b/']);
  });

  it.each([
    ['railway', ['a/']],
    ['keys', []],
    ['keys', null],
    ['keys', 'a/'],
    ['keys', ['']],
    ['keys', [7]],
    ['keys', ['railkv/orders/']],
    ['keys', Array(17).fill('a')],
  ])(
    'with the role %s is rejected if its prefixes are %j, because ignoring them would widen it',
    (role, prefixes) => {
      expect(() => read(token({ ...CLAIMS, role, prefixes }))).toThrow('invalid claim `prefixes`');
    },
  );

  it('may have several audiences, if this cluster is among them', () => {
    expect(read(token({ ...CLAIMS, aud: ['other', 'main'] }))).toMatchObject({ cluster: 'main' });
  });

  it('is accepted if the clock of its issuer is slightly ahead', () => {
    expect(read(token({ ...CLAIMS, nbf: NOW / 1_000 + 60 }))).toMatchObject({ caller: 'alice' });
  });

  it('may name its algorithm Ed25519, and have an empty crit and a null nbf', () => {
    expect(read(token({ ...CLAIMS, nbf: null }, { alg: 'Ed25519', crit: [] })).caller).toBe('alice');
  });

  it('has expired if its time is before the range of a Date', () => {
    expect(() => read(token({ ...CLAIMS, exp: -1e20 }))).toThrow('expired at 1970');
  });

  it('is refused once it has expired, with the time and what to do', () => {
    expect(() => read(token({ ...CLAIMS, exp: NOW / 1_000 }))).toThrow(
      'the token of alice expired at 2027-01-15T08:00:00.000Z: make a new one with railkv cert token',
    );
  });

  it.each([
    ['has an object as its algorithm', token(CLAIMS, { alg: { toString: 0 } }), /only EdDSA is accepted/],
    ['has an object as its audience', token({ ...CLAIMS, aud: { toString: 0 } }), /and this is main/],
    ['another key signed', token().replace(SIGNATURE, 'AAAA'), /not signed by a key of this cluster/],
    ['is for another cluster', token({ ...CLAIMS, aud: 'other' }), /is for cluster other, and this is main/],
    [
      'is for several other clusters',
      token({ ...CLAIMS, aud: ['a', 'b'] }),
      /is for cluster a, b, and this is main/,
    ],
    ['has an unknown role', token({ ...CLAIMS, role: 'root' }), /has no valid railkv role/],
    ['has an invalid caller name', token({ ...CLAIMS, sub: 'a b' }), /has no valid caller name/],
    ['never expires', token({ ...CLAIMS, exp: undefined }), /never expires/],
    ['is not valid yet', token({ ...CLAIMS, nbf: NOW / 1_000 + 61 }), /not valid yet/],
    ['has a text as its nbf', token({ ...CLAIMS, nbf: '1' }), /`nbf` that is not a number/],
    ['has a critical extension', token(CLAIMS, { alg: 'EdDSA', crit: ['x'], x: 1 }), /extensions \["x"\]/],
    ['has a text as its crit', token(CLAIMS, { alg: 'EdDSA', crit: 'x' }), /unknown extensions x/],
    ['chooses no signature', token(CLAIMS, { alg: 'none' }), /signed with none, but only EdDSA/],
    ['has two parts', 'a.b', /three parts/],
    ['is not JSON', 'a.b.c', /not a valid JSON Web Token/],
    ['is huge', 'x'.repeat(TOKEN_LENGTH_MAX + 1), /2049 characters, more than 2048/],
  ])('that %s is refused', (_, text, message) => {
    expect(() => read(text)).toThrow(message);
  });
});
