/** Checks the options without which protoc cannot generate a client, so that a new proto file cannot omit them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { projectFiles } from '../project-files.js';
import { projectRoot } from './project-root.js';

const goPackageOf = (path: string): string | undefined =>
  /^option go_package = "(.+)";$/m.exec(readFileSync(join(projectRoot, path), 'utf8'))?.[1];

it('every proto file has a go_package, and those of railkv share one', () => {
  expect(projectFiles('proto').filter((path) => goPackageOf(path) === undefined)).toEqual([]);
  expect(new Set(projectFiles('proto/railkv').map(goPackageOf))).toEqual(new Set(['railkv/v1;railkvv1']));
});
