import { describe, expect, it } from 'vitest';
import { parseClusterConfig } from '../../config/cluster-config.js';
import { type WebValues, webSettingsOf } from './settings.js';

const TLS = (use: string): string => `{ ca: ${use}-ca.crt, cert: ${use}.crt, key: ${use}.key }`;
const SECURE = `security: { peer: ${TLS('peer')}, client: ${TLS('client')} }`;
const [OLD, NEW] = ['a'.repeat(32), 'b'.repeat(32)];
const ENV = { ONE: OLD, TWO: `${NEW}\n${OLD}\n`, SHORT: 'hunter2' };
const OIDC = `publicUrl: 'https://tickets.example', oidc: { issuer: 'https://id.example', clientId: shop, require: phone_number_verified }`;

function settings(web: string, values: WebValues = {}, security = SECURE) {
  const text = [
    'cluster: { name: test, replicas: 1 }',
    security,
    'dataDirectory: data',
    'nodes: [{ id: n1, peer: 127.0.0.1:1, client: 127.0.0.1:2, http: 127.0.0.1:3 }]',
    `web: { ${web} }`,
  ].join('\n');
  const path = '/etc/railkv/cluster.yaml';
  return webSettingsOf(values, { path, config: parseClusterConfig(text, path) }, ENV);
}

describe('the settings of a gateway', () => {
  it('have defaults, which the file and then the options override', () => {
    expect(settings('')).toMatchObject({
      shop: { address: '127.0.0.1:7500', publicUrl: undefined },
      console: { address: '127.0.0.1:7501' },
      http: '127.0.0.1:7502',
      limits: { requestsPerAddress: 50, changesPerBuyer: 1 },
    });
    const web = `shop: 127.0.0.1:1, publicUrl: 'https://Tickets.example:443/rail/', shopCert: web-1.crt`;
    expect(settings(web, { only: ['shop'], shop: '0.0.0.0:443' })).toMatchObject({
      shop: {
        address: '0.0.0.0:443',
        publicUrl: 'https://tickets.example/rail',
        cert: '/etc/railkv/web-1.crt',
      },
      console: undefined,
    });
  });

  it('have no staff site unless it is asked for', () => {
    expect(settings(`staffUrl: 'https://staff.example'`).staff).toBeUndefined();
    expect(settings('staff: 127.0.0.1:9', { only: ['shop'] }).staff).toBeUndefined();
    expect(settings('', { only: ['staff'] })).toMatchObject({
      shop: undefined,
      staff: { address: '127.0.0.1:7503' },
    });
    expect(settings('staff: 127.0.0.1:9, barcodeKeys: barcode.pub')).toMatchObject({
      staff: { address: '127.0.0.1:9' },
      barcodeKeys: '/etc/railkv/barcode.pub',
    });
  });

  it('include the keys of the sign-in', () => {
    expect(settings(`${OIDC}, sessionKeys: 'env:TWO', nameKey: 'env:ONE'`)).toMatchObject({
      sessionKeys: [NEW, OLD],
      oidc: { nameKey: OLD, require: ['phone_number_verified'], scopes: ['email'], clientSecret: undefined },
    });
    expect(settings('').sessionKeys).not.toEqual(settings('').sessionKeys);
  });

  it.each([
    { shop: '0.0.0.0:7500' },
    { console: '192.0.2.1:7501' },
    { staff: '0.0.0.0:7503' },
    { publicUrl: 'https://tickets.example' },
  ])('keep an insecure cluster on this machine, given %j', (values) => {
    expect(() => settings('', values, 'insecure: true')).toThrow('this cluster authenticates no caller');
  });

  it.each<[string, WebValues, string]>([
    ['', { shop: '0.0.0.0:7500' }, 'the shop at 0.0.0.0:7500, so it needs an https URL'],
    ['', { console: '[::]:7501', consoleUrl: 'http://localhost' }, 'so it needs an https URL'],
    ['', { publicUrl: 'http://tickets.example' }, '--public-url must be an https URL'],
    ['', { publicUrl: 'https://tickets.example/a/../b' }, '--public-url must be an https URL'],
    ['', { http: '7502' }, '--http must be host:port'],
    [`publicUrl: 'https://tickets.example/?a'`, {}, 'web.publicUrl: must be an https URL'],
    ['trustedProxies: [proxy.example]', {}, 'web.trustedProxies.0: must be an IP address or a network'],
    ['limits: { connections: 0 }', {}, 'web.limits.connections: must be a whole number'],
    ['cert: web.crt', {}, 'needs the key key'],
    [OIDC, {}, 'needs the key nameKey'],
    [`oidc: { issuer: 'http://id.example', clientId: shop }`, {}, 'web.oidc.issuer: must be the https URL'],
    [`sessionKeys: 'env:SHORT'`, {}, 'web.sessionKeys has a key of fewer than 32 characters'],
    [`${OIDC}, sessionKeys: 'env:ONE', nameKey: 'env:TWO'`, {}, 'web.nameKey names several keys'],
  ])('refuse { %s } with the options %j', (web, values, message) => {
    expect(() => settings(web, values)).toThrow(message);
  });
});
