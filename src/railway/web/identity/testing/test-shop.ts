/** A shop that only reports who the buyer is, and a browser that only keeps cookies, for the tests of identities. */
import { Hono } from 'hono';
import type { RailkvClient } from '../../../../client/index.js';
import { type Clock, silentLogger } from '../../../../env/env.js';
import { RailkvError } from '../../../../proto/errors.js';
import type { Gateway } from '../../gateway.js';
import { type IdentitySettings, shopIdentity } from '../shop-identity.js';

export const NOW_MS = Date.UTC(2026, 11, 1);
export const KEY = 'the session key of the tests';
export const PUBLIC_URL = 'https://tickets.example/rail';

export function testGateway() {
  const time = { nowMs: NOW_MS };
  /** The stored e-mail addresses, by buyer. */
  const addresses = new Map<string | undefined, string | undefined>();
  const orders: Pick<RailkvClient['orders'], 'contact' | 'updateContact'> = {
    async contact({ buyer } = {}) {
      const email = addresses.get(buyer);
      return { language: 'en', ...(email && { email }) };
    },
    async updateContact({ email }, options) {
      addresses.set(options?.buyer, email);
      return await orders.contact(options);
    },
  };
  const warnings: string[] = [];
  const gateway: Gateway = {
    railkv: { orders } as RailkvClient,
    clock: { wallMs: () => time.nowMs, monotonicMs: () => time.nowMs } as Clock,
    log: { ...silentLogger, warn: (_: unknown, message?: string) => void warnings.push(String(message)) },
    publicUrl: PUBLIC_URL,
    basePath: '/rail',
    newKey: () => 'key',
  };
  return { gateway, time, addresses, warnings };
}

export function testShop(settings: Partial<IdentitySettings> = {}) {
  const { gateway, ...state } = testGateway();
  const signIns: string[] = [];
  const { identity, auth = new Hono() } = shopIdentity(
    gateway,
    {
      verifyToken: undefined,
      isRevoked: () => false,
      defaultBuyer: 'local',
      oidc: undefined,
      sessionKeys: [KEY],
      limits: { changesPerBuyer: 1, changesPerSeller: 2 },
      ...settings,
    },
    (result) => signIns.push(result),
  );
  const app = new Hono()
    .all('/auth/*', ({ req }) => auth.fetch(req.raw))
    .get('/buyer', async (context) => context.json((await identity.buyerOfSession(context)) ?? null))
    .all('/v1', async (context) => context.json(await identity.buyerOfHeaders(context)))
    .onError((error, context) => context.json(error instanceof RailkvError ? error.reason : String(error)));
  /** Returns the buyer of an API request, or the reason of its refusal. */
  const program = async (headers: Record<string, string>, method = 'GET'): Promise<unknown> =>
    await (await app.request('/v1', { method, headers })).json();
  return { app, identity, program, signIns, ...state };
}

interface Site {
  request(path: string, init: RequestInit): Response | Promise<Response>;
}

/** A minimal browser that stores cookies. It does not follow redirects, and ignores cookie attributes. */
export class Browser {
  readonly cookies = new Map<string, string>();

  get cookie(): string {
    return [...this.cookies].map((pair) => pair.join('=')).join('; ');
  }

  async get(site: Site, path: string, init: RequestInit = {}): Promise<Response> {
    const response = await site.request(path, {
      ...init,
      headers: { cookie: this.cookie },
      redirect: 'manual',
    });
    for (const line of response.headers.getSetCookie()) {
      const [, name = '', value] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
      if (value) this.cookies.set(name, value);
      else this.cookies.delete(name);
    }
    return response;
  }

  post(site: Site, path: string, form: Record<string, string>): Promise<Response> {
    return this.get(site, path, { method: 'POST', body: new URLSearchParams(form) });
  }

  async buyerAt(shop: Site): Promise<unknown> {
    return await (await this.get(shop, '/buyer')).json();
  }
}
