/** Opens the certificates, the token, the deployment folder and the cluster files that release 0.9 wrote. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { parseClusterConfig } from '../../src/ops/config/cluster-config.js';
import { deployFileSchema } from '../../src/ops/deploy/plan/deploy-section.js';
import { railkvInProcess } from './faults/in-process.js';
import { OlderFixture, scriptOf, setClock, useRealClock } from './older-fixture.js';

const COMMIT = 'b520e9d8';
const script = scriptOf(COMMIT) as { endedMs: number; clusterId: string };

beforeEach(() => setClock(script.endedMs));
afterEach(useRealClock);

it('a secure node accepts its certificate and its token, and refuses the withdrawn operator', async () => {
  const old = await OlderFixture.unpack(COMMIT, '--strip-components=1', 'secure/certs', 'secure/data');
  old.add(COMMIT, 'secure/cluster.yaml', 'secure/kiosk.token');
  const read = (path: string): string => readFileSync(join(old.directory, path), 'utf8');
  const [security = ''] = /^security:(\n .*)+/m.exec(read('secure/cluster.yaml')) ?? [];
  writeFileSync(old.cluster.configPath, read('cluster.yaml').replace('insecure: true', security));
  await old.serve();
  const as = (credential: string): string => `--ca certs/client-ca.crt ${credential}`;
  expect(await old.done(`kv get greeting ${as('--cert certs/admin.crt')}`)).toMatchObject({
    value: { text: 'hello' },
  });
  await old.done(`timetable list ${as('--token secure/kiosk.token')}`);
  expect((await old.run(`kv get greeting ${as('--cert certs/former.crt')}`)).json).toMatchObject({
    error: { reason: 'UNAUTHENTICATED' },
  });
  await old.stopAndAudit();
});

it('its deployment is deployed again with the same cluster, secrets and withdrawals', async () => {
  const { directory } = await OlderFixture.unpack(COMMIT, 'deployment');
  const cwd = join(directory, 'deployment');
  const read = (path: string): string => readFileSync(join(cwd, 'site', path), 'utf8');
  const secrets = readdirSync(join(cwd, 'site/authority'), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(keys?|secret)$/.test(name))
    .map((name) => join('authority', name));
  const before = secrets.map(read);
  const { code, out, err } = await railkvInProcess(['deploy', '--no-program', '-o', 'json'], {
    cwd,
    env: {},
  });
  expect(code, out + err).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ clusterId: script.clusterId });
  expect(secrets).not.toEqual([]);
  expect(secrets.map(read)).toEqual(before);
  expect(read('machines/m1/etc/certs/withdrawn.txt')).toContain('former');
});

it('its cluster files are valid', async () => {
  const { directory } = await OlderFixture.unpack(COMMIT, 'cluster-files');
  const read = (name: string): string => readFileSync(join(directory, 'cluster-files', name), 'utf8');
  expect(parseClusterConfig(read('checkout.yaml'), 'checkout.yaml').nodes).toHaveLength(3);
  expect(deployFileSchema.parse(parse(read('trial.yaml')))).toMatchObject({ cluster: { name: 'trial' } });
});
