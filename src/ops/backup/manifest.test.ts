import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { MANIFEST_FORMAT } from '../../proto/versions.js';
import { readManifest, writeManifest } from './manifest.js';

it('a manifest of an older format is read, one of a newer format is refused', () => {
  const folder = temporaryFolder();
  const saved = {
    clusterId: 'c',
    savedAt: '2026-12-01',
    version: '1',
    replicas: 3,
    ackQuorum: 2,
    groups: [],
  };
  writeManifest(folder, saved);
  const path = join(folder, 'manifest.json');
  const written = readFileSync(path, 'utf8');
  const ofFormat = (format: number): void =>
    writeFileSync(
      path,
      written.replace(`"railkvSnapshot": ${MANIFEST_FORMAT}`, `"railkvSnapshot": ${format}`),
    );
  for (let format = 1; format <= MANIFEST_FORMAT; format += 1) {
    ofFormat(format);
    expect(readManifest(folder)).toEqual(saved);
  }
  ofFormat(MANIFEST_FORMAT + 1);
  expect(() => readManifest(folder)).toThrow(/this railkv supports only formats up to/);
});
