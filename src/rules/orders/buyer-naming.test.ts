import { expect, it } from 'vitest';
import { differingSettings, namingFingerprint } from './buyer-naming.js';

const fingerprint = (issuer: string): string => namingFingerprint({ issuer, clientId: 'shop' }, 'key');

it.each([
  ['https://id.example/realm', ['web.oidc.issuer']],
  ['https://id.example', []],
])('counts a slash after %s as a change of %j', (issuer, expected) => {
  expect(differingSettings(fingerprint(`${issuer}/`), fingerprint(issuer))).toEqual(expected);
});
