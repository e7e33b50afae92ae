import { existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { writeManifest } from './manifest.js';
import { findSnapshots, removeSnapshot, snapshotName } from './rotation.js';

let parent: string;
beforeEach(() => {
  parent = temporaryFolder();
});

function snapshot(name: string, clusterId = 'main'): string {
  const path = join(parent, name);
  mkdirSync(path);
  writeFileSync(join(path, 'group-0.snapshot'), '');
  writeManifest(path, { clusterId, savedAt: '', version: '', replicas: 3, ackQuorum: 2, groups: [] });
  return path;
}

it('finds only the snapshots that rotation made of this cluster, oldest first', () => {
  const complete = [2, 1].map((ms) => snapshot(snapshotName('main', ms))).reverse();
  const byHand = snapshot('before-upgrade');
  snapshot(snapshotName('main-2', 3), 'main-2');
  const renamed = snapshot(snapshotName('main', 4), 'other');
  const annotated = snapshot(snapshotName('main', 5));
  writeFileSync(join(annotated, 'notes.txt'), 'keep this');
  const corrupt = snapshot(snapshotName('main', 6));
  writeFileSync(join(corrupt, 'manifest.json'), '{');
  const link = join(parent, snapshotName('main', 7));
  symlinkSync(byHand, link);
  expect(findSnapshots(parent, 'main', 0)).toEqual({
    complete,
    abandoned: [],
    unrecognised: [renamed, annotated, corrupt, link],
  });
});

it('removes what a killed process left, but not the folder of a save that is still writing', () => {
  const partial = snapshot(`${snapshotName('main', 1)}.partial`);
  const removing = snapshot(`${snapshotName('main', 2)}.removing`);
  expect(findSnapshots(parent, 'main', Date.now())).toMatchObject({ complete: [], abandoned: [removing] });
  const { abandoned } = findSnapshots(parent, 'main', Date.now() + 2 * 3_600_000);
  expect(abandoned).toEqual([partial, removing]);
  for (const path of [...abandoned, ...abandoned]) removeSnapshot(path);
  expect(readdirSync(parent)).toEqual([]);
  expect(existsSync(parent)).toBe(true);
});
