/**
 * `npm run surface -- [TREE] [FOLDER]` records the public surface of a built checkout, by default this one. The default folder is
 * `releases/VERSION` beside this file, where releases.test.ts finds it. Record each release once, and never edit its files.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import protobuf from 'protobufjs';
import { projectRoot } from '../cluster/project-root.js';
import { outputSurface, recordActions } from './cli-output.js';
import { sdkSurface } from './declarations.js';
import { errorSurface, exitSurface, metricSurface } from './literals.js';
import { cliSurface, configSurface, httpSurface, protoSurface } from './schemas.js';
import type { Surface } from './surface.js';

const tree = resolve(process.argv[2] ?? projectRoot);
const manifest = JSON.parse(readFileSync(join(tree, 'package.json'), 'utf8'));
const folder = process.argv[3] ?? join(projectRoot, 'test/compatibility/releases', manifest.version);

const built = (path: string): string => pathToFileURL(join(tree, 'dist/src', path)).href;
const typesOf = (entry: string): string => join(tree, manifest.exports[entry].import.types);

function filesIn(path: string, ending: string): string[] {
  return readdirSync(join(tree, path), { recursive: true, encoding: 'utf8' })
    .filter(
      (name) =>
        name.endsWith(ending) && !/\.test\.|\b(testing|memory|generated|railkv-client|bundle)\//.test(name),
    )
    .sort()
    .map((name) => readFileSync(join(tree, path, name), 'utf8'));
}

const protos = new protobuf.Root();
for (const text of filesIn('proto/railkv', '.proto')) protobuf.parse(text, protos, { keepCase: true });
const actions = recordActions(createRequire(join(tree, 'package.json'))('commander').Command.prototype);
const { buildProgram } = await import(built('cli/program.js'));
const { openApiDocument } = await import(built('railway/web/api/openapi.js'));
const { clusterSchema } = await import(built('ops/config/schema.js'));
const { ERRORS } = await import(built('proto/errors.js'));
const { EXIT, exitCodeOfReason } = await import(built('proto/exit-codes.js'));
const sources = filesIn('dist/src', '.js');
const ignore = (): void => {};

const surfaces: Record<string, Surface> = {
  proto: protoSurface(protos),
  sdk: sdkSurface({ 'railkv/client': typesOf('./client'), 'railkv/testing': typesOf('./testing') }, ['node']),
  cli: cliSurface(
    await buildProgram({ terminal: { out: ignore, err: ignore }, env: {}, version: '' }, ignore),
  ),
  output: outputSurface(actions, EXIT, join(tree, 'src/cli/output/errors.ts')),
  exits: exitSurface(Object.keys(ERRORS), exitCodeOfReason, EXIT, sources),
  http: httpSurface(openApiDocument()),
  config: configSurface(clusterSchema),
  errors: errorSurface(ERRORS, sources),
  metrics: metricSurface(sources),
};

mkdirSync(folder, { recursive: true });
for (const [kind, surface] of Object.entries(surfaces)) {
  const lines = Object.entries(surface).map(
    ([name, shape]) => `${JSON.stringify(name)}: ${JSON.stringify(shape)}`,
  );
  writeFileSync(join(folder, `${kind}.json`), `{\n${lines.sort().join(',\n')}\n}\n`);
}
