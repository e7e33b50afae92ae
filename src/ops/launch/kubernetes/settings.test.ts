/** Tests that the chart's Job asks the cluster about the values that the file alone cannot change. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { projectRoot } from '../../../../test/cluster/project-root.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { finishRelease } from './prepare-release.js';
import { Namespace } from './testing/namespace.js';

const bare = (cluster: object) => ({ file: { cluster: { name: 'rail', ...cluster }, deploy: {} } });

function selling(issuer: string, sales = 'paid') {
  const fares = join(temporaryFolder(), 'fares');
  cpSync(join(projectRoot, 'examples/sample-fares'), fares, { recursive: true });
  const deploy = {
    services: [{ host: 'services-0', client: 'services.test:7401', http: 'services.test:7402' }],
    gateways: [{ host: 'shop', shop: '0.0.0.0:7500', http: '0.0.0.0:7502' }],
    bank: { host: 'bank', listen: 'bank.test:7600' },
  };
  const web = { publicUrl: 'https://tickets.example', oidc: { issuer, clientId: 'tickets' } };
  return { file: { cluster: { name: 'rail', sales }, services: { fares }, web, deploy } };
}

it('refuses the removal of an agency until the cluster no longer trusts it', async () => {
  const space = new Namespace();
  await space.revise(bare({ trustedAgencies: ['north', 'south'] }));
  const remove = () => space.revise(bare({ trustedAgencies: ['north'] }));
  await expect(remove()).rejects.toMatchObject({
    details: { next: expect.stringContaining('once the cluster responds') },
  });
  space.cluster = { trustedAgencies: ['east', 'north', 'south'] };
  await expect(remove()).rejects.toMatchObject({
    details: { next: expect.stringContaining('--trusted-agencies east north,') },
  });
  space.cluster = { trustedAgencies: ['east', 'north'] };
  await remove();
});

it('refuses another issuer until the cluster has accepted it', async () => {
  const space = new Namespace();
  await space.revise(selling('https://id.example/auth'));
  space.cluster = { sales: 'paid', level: 33, buyerNaming: '00000000-00000000-00000000-00000000' };
  const { details } = (await space
    .revise(selling('https://id.example'))
    .catch((error: unknown) => error)) as { details: { next: string } };
  const [, buyerNaming = ''] = /railkv buyer naming --accept ([\w-]+)/.exec(details.next) ?? [];
  await expect(space.revise(selling('https://id.example'))).rejects.toMatchObject({
    reason: 'SECRET_CHANGED',
  });
  space.cluster = { ...space.cluster, buyerNaming };
  await space.revise(selling('https://id.example'));
});

it.each([
  ['paid', [{ sales: 3 }]],
  ['notify', []],
])('an upgrade that adds the services with the mode %s sets %j', async (sales, settings) => {
  const space = new Namespace();
  await space.revise();
  space.cluster = { sales: 'notify' };
  await space.revise(selling('https://id.example', sales));
  await space.revise(selling('https://id.example', sales), finishRelease);
  expect(space.settings).toEqual(settings);
});
