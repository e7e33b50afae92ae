/** Runs the entry point of the container image with a stand-in for `railkv` that prints its arguments. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const CONTAINERFILE = readFileSync(new URL('../deploy/Containerfile', import.meta.url), 'utf8');
const instruction = (name: string): string[] =>
  JSON.parse(new RegExp(`^${name} (.*)$`, 'm').exec(CONTAINERFILE)?.[1] ?? '[]');

it.each([
  [[], 'serve|--config|/etc/railkv/cluster.yaml|--node|n2|'],
  [['services', '--fares', 'my fares'], 'services|--fares|my fares|'],
])('the image, given NODE=n2 and the arguments %j, runs %s', (args, expected) => {
  const folder = mkdtempSync(join(tmpdir(), 'railkv-image-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'railkv'), `#!/bin/sh\nprintf '%s|' "$@"\n`, { mode: 0o755 });
  const [program = '', ...rest] = [
    ...instruction('ENTRYPOINT'),
    ...(args.length > 0 ? args : instruction('CMD')),
  ];
  expect(execFileSync(program, rest, { env: { PATH: folder, NODE: 'n2' }, encoding: 'utf8' })).toBe(expected);
});
