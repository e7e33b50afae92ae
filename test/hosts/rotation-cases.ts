/** The cases that replace keys during a sale, by the steps of docs/security.md, docs/staff.md and docs/web.md. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../eventually.js';
import { isSold } from '../rig/history.js';
import { askGateway } from '../rig/load/gateway.js';
import { HOSTS, type Host, ipOf, pathOn, runOn } from './hosts.js';
import { gatewayOn } from './load.js';
import { renewing } from './procedure-cases.js';
import {
  AUTHORITY,
  adminFile,
  awaitHealth,
  railkv,
  readiness,
  redeploy,
  tokenOf,
  tryRailkv,
  withClient,
} from './site.js';
import { type Case, mixed, nothingHasFailed, type Trial } from './trial.js';

/** A process reloads its credentials within this time. */
const RELOAD_MS = 4_000;

const write = (path: string, text: string): void => writeFileSync(pathOn('admin', 'home', path), text);

async function replaceAuthorities(trial: Trial): Promise<void> {
  await railkv('cert ca --cluster-name main --dir new-ca');
  const files = ['peer-ca.crt', 'client-ca.crt', 'token.pub'].map((name) => ({
    name,
    old: adminFile(`${AUTHORITY}/${name}`),
    fresh: adminFile(`new-ca/${name}`),
  }));
  const trust = async (entries: readonly ('old' | 'fresh')[], options = ''): Promise<void> => {
    for (const file of files)
      write(`${AUTHORITY}/${file.name}`, entries.map((entry) => file[entry]).join(''));
    await redeploy(HOSTS, options);
    await sleep(RELOAD_MS);
  };
  await trust(['old', 'fresh']);
  const oldToken = await tokenOf('reader');
  await trial.startLoad(await trial.planLoad({ authority: 'new-ca' }));
  await runOn('admin', `cp new-ca/*.key ${AUTHORITY}`);
  await renewing(() => trust(['fresh', 'old'], '--renew'));
  await trust(['fresh']);
  await nothingHasFailed(trial);
  const isAccepted = await withClient(({ cluster }) => cluster.describe(), oldToken).then(
    () => true,
    () => false,
  );
  trial.expect(!isAccepted, 'a token of the removed key is still accepted');
}

async function rotateBarcodeKey(trial: Trial): Promise<void> {
  const { load } = trial;
  /** Returns the arguments of `railkv check` for a ticket that was sold after `sinceMs`. */
  const ticketAfter = async (sinceMs: number): Promise<string> => {
    const { id: buyer } = await eventually('a sale', () =>
      load.history.find((entry) => isSold(entry) && entry.startMs > sinceMs),
    );
    return await withClient(async ({ orders }) => {
      const { reference = '', run } = (await orders.list({ buyer })).orders[0]?.order ?? {};
      const { barcodes } = await orders.get(reference, { buyer, barcodes: true });
      return `${barcodes?.[0]?.code} --train ${run?.train} --date ${run?.date}`;
    });
  };
  const verdict = async (ticket: string, keys: string): Promise<unknown> =>
    (JSON.parse((await tryRailkv(`check ${ticket} --keys ${keys} -o json`)).out) as { verdict: unknown })
      .verdict;

  const old = await ticketAfter(0);
  await railkv('cert barcode --dir new-barcode');
  write('both.pub', adminFile(`${AUTHORITY}/barcode.pub`) + adminFile('new-barcode/barcode.pub'));
  await runOn('admin', `cp new-barcode/barcode.* ${AUTHORITY}`);
  await redeploy(['s1', 's2'], '--accept-secret barcode');
  for (const host of ['s1', 's2'] as const) {
    await runOn(host, 'systemctl restart railkv-services.service');
    await eventually(`${host} to be ready`, async () => (await readiness(host)).isReady);
    await awaitHealth();
  }
  const fresh = await ticketAfter(Date.now());
  await trial.stopLoad();
  trial.noFailure(load.history, 'during the restarts');
  const verdicts = [
    await verdict(old, 'both.pub'),
    await verdict(fresh, 'new-barcode/barcode.pub'),
    await verdict(old, 'new-barcode/barcode.pub'),
  ].join();
  trial.expect(
    verdicts === 'valid,valid,forged',
    `the old, the new and the retired barcode were ${verdicts}`,
  );
}

async function rotateCookieKey(trial: Trial): Promise<void> {
  const gateways: readonly Host[] = ['w1', 's2'];
  const token = await tokenOf('buyer');
  const signIn = async (host: Host): Promise<string> => {
    const headers = {
      origin: `https://${ipOf('w1')}:7500`,
      'content-type': 'application/x-www-form-urlencoded',
    };
    const response = await askGateway(
      gatewayOn(host),
      '/auth/sign-in',
      { method: 'POST', headers, agent: false },
      `token=${token}`,
    );
    return response.headers['set-cookie']?.map((cookie) => cookie.split(';')[0]).join('; ') ?? '';
  };
  const expectSession = async (cookie: string, isValid: boolean): Promise<void> => {
    for (const host of gateways) {
      const { body } = await askGateway(gatewayOn(host), '/en/orders', { headers: { cookie }, agent: false });
      const isRight = body.includes('<main') && body.includes('Please sign in') !== isValid;
      trial.expect(
        isRight,
        `${host} ${isValid ? 'signed a visitor out' : 'accepts the cookie of a removed key'}`,
      );
    }
  };
  const awaitShop = (host: Host): Promise<boolean> =>
    eventually(
      `the shop on ${host}`,
      async () => (await askGateway(gatewayOn(host), '/en/', { agent: false })).status === 200,
    );
  const useKeys = async (
    keys: readonly string[],
    afterRestart?: (host: Host) => Promise<void>,
  ): Promise<void> => {
    write(`${AUTHORITY}/session.keys`, keys.join(''));
    await redeploy(gateways);
    for (const host of gateways) {
      await runOn(host, 'systemctl restart railkv-web.service');
      await awaitShop(host);
      await afterRestart?.(host);
    }
  };

  const file = adminFile('cluster.yaml');
  write(
    'cluster.yaml',
    file.replace(
      '  gateways:\n',
      `$&    - { host: s2, shop: '${ipOf('s2')}:7500', http: '${ipOf('s2')}:7502' }\n`,
    ),
  );
  try {
    await redeploy(['s2']);
    await awaitShop('s2');
    const [old, fresh] = [adminFile(`${AUTHORITY}/session.keys`), `${randomBytes(32).toString('hex')}\n`];
    const cookie = await signIn('w1');
    for (const keys of [
      [old, fresh],
      [fresh, old],
    ])
      await useKeys(keys, async (host) => {
        await expectSession(cookie, true);
        await expectSession(await signIn(host), true);
      });
    await useKeys([fresh]);
    await expectSession(cookie, false);
  } finally {
    write('cluster.yaml', file);
    await redeploy(['s2']);
  }
}

export const ROTATION_CASES: readonly Case[] = [
  {
    name: 'replace-authorities',
    summary: 'both CAs and the token key are replaced',
    steps: [replaceAuthorities],
  },
  {
    name: 'rotate-barcode-key',
    summary: 'the key that signs barcodes is replaced',
    load: mixed,
    steps: [rotateBarcodeKey],
  },
  {
    name: 'rotate-cookie-key',
    summary: 'a second gateway is added, and the session key is replaced',
    steps: [rotateCookieKey],
  },
];
