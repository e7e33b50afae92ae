/** Runs the entry point of the container image with a stand-in for `railkv` that prints its arguments, and names trials. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../src/env/testing/temporary-folder.js';

const CONTAINERFILE = readFileSync(new URL('../deploy/Containerfile', import.meta.url), 'utf8');
const instruction = (name: string): string[] =>
  JSON.parse(new RegExp(`^${name} (.*)$`, 'm').exec(CONTAINERFILE)?.[1] ?? '[]');

it.each([
  [[], 'serve|--config|/etc/railkv/cluster.yaml|--node|n2|'],
  [['services', '--fares', 'my fares'], 'services|--fares|my fares|'],
])('the image, given NODE=n2 and the arguments %j, runs %s', (args, expected) => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'railkv'), `#!/bin/sh\nprintf '%s|' "$@"\n`, { mode: 0o755 });
  const [program = '', ...rest] = [
    ...instruction('ENTRYPOINT'),
    ...(args.length > 0 ? args : instruction('CMD')),
  ];
  expect(execFileSync(program, rest, { env: { PATH: folder, NODE: 'n2' }, encoding: 'utf8' })).toBe(expected);
});

it('gives the trials of two checkouts with one folder name different project names, and keeps an existing name', () => {
  const nameIn = (checkout: string): string =>
    execFileSync('sh', [join(checkout, 'deploy/trial/name.sh')], { encoding: 'utf8' }).trim();
  const [one = '', other = '', old = ''] = ['N3=n5', '', 'COMPOSE_PROJECT_NAME=railkv\n'].map((settings) => {
    const checkout = join(temporaryFolder(), 'railkv');
    cpSync(new URL('../deploy/trial', import.meta.url), join(checkout, 'deploy/trial'), { recursive: true });
    if (settings !== '') writeFileSync(join(checkout, '.env'), settings);
    return checkout;
  });
  const name = nameIn(one);
  expect(name).toMatch(/^railkv-[0-9a-f]{8}$/);
  expect([nameIn(one), nameIn(old)]).toEqual([name, 'railkv']);
  expect(nameIn(other)).not.toBe(name);
  expect(readFileSync(join(one, '.env'), 'utf8')).toBe(`N3=n5\nCOMPOSE_PROJECT_NAME=${name}\n`);
  expect(readFileSync(new URL('../compose.yaml', import.meta.url), 'utf8')).toMatch(
    /^name: '\$\{COMPOSE_PROJECT_NAME:\?/m,
  );
});
