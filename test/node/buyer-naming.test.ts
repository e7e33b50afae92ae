/** Tests on whole nodes that gateways refuse sign-ins unless they name buyers as the cluster has recorded. */
import { expect, it } from 'vitest';
import { silentLogger } from '../../src/env/env.js';
import { VERSIONS } from '../../src/proto/versions.js';
import { NamingGuard } from '../../src/railway/web/identity/naming-guard.js';
import type { SignInBlocked } from '../../src/railway/web/identity/sign-in-failure.js';
import { Cluster } from '../sim/cluster.js';
import { runOn } from '../sim/site/cli.js';
import { connect } from '../sim/split-world.js';
import { NodeClock } from '../sim/virtual-clock.js';
import { restoreFiles, saveFiles } from './snapshot-files.js';

const SETTINGS = { issuer: 'https://id.example/auth', clientId: 'tickets', nameKey: 'the first key' };

/** Starts a gateway's guard, and returns a function that tries a sign-in some seconds later. */
async function gateway(cluster: Cluster, changes: Partial<typeof SETTINGS & { subjectClaim: string }> = {}) {
  const parts = {
    railkv: await connect(cluster, 'shop'),
    clock: new NodeClock(cluster.time),
    log: silentLogger,
  };
  const guard = new NamingGuard(parts, { ...SETTINGS, ...changes });
  guard.start();
  await cluster.run(1_000);
  return async (): Promise<string> => {
    await cluster.run(6_000);
    return await cluster.finish(
      guard.check().then(
        () => 'allowed',
        ({ message, next }: SignInBlocked) => `${message}; ${next}`,
      ),
    );
  };
}

it.each([
  [{ issuer: 'https://id.example' }, 'web.oidc.issuer'],
  [{ clientId: 'shop' }, 'web.oidc.clientId'],
  [{ subjectClaim: 'oid' }, 'web.oidc.subjectClaim'],
  [{ nameKey: 'another key' }, 'web.nameKey'],
])('a gateway with %j refuses sign-ins until an operator follows its advice', async (changes, setting) => {
  const cluster = await Cluster.start({ seed: 1, withoutPlacement: 2 });
  const [first, second] = [await gateway(cluster), await gateway(cluster, changes)];
  const refusal = await second();
  expect([await first(), refusal]).toEqual(['allowed', expect.stringContaining(`another ${setting}`)]);
  expect((await runOn(cluster, refusal.split('run railkv ')[1]!)).out).toContain(setting);
  expect([await second(), await first()]).toEqual(['allowed', expect.stringContaining(setting)]);
});

it('a restored cluster keeps the record', async () => {
  const former = await Cluster.start({ seed: 1 });
  await gateway(former);
  const { directory } = await saveFiles(former, await connect(former, 'operator'));
  const signIn = await gateway(await restoreFiles(former, directory), { nameKey: 'another key' });
  expect(await signIn()).toContain('web.nameKey');
});

it('nothing is recorded or refused below level 33', async () => {
  const cluster = await Cluster.start({ seed: 1, versions: { ...VERSIONS, level: VERSIONS.level - 1 } });
  await gateway(cluster);
  expect(await (await gateway(cluster, { nameKey: 'another key' }))()).toBe('allowed');
  expect((await runOn(cluster, 'buyer naming')).out).toContain('no gateway has recorded');
});

it('a mistyped fingerprint is refused', async () => {
  const cluster = await Cluster.start({ seed: 1 });
  expect((await runOn(cluster, 'buyer naming --accept 5d41402a')).err).toContain('four groups');
});
