/** `npm run fuzz`: divides a time between the targets, and prints each distinct finding with the command that repeats it. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Argument } from 'commander';
import { developmentCommand, positive, whole } from '../command-line.js';
import { fuzz } from './fuzzer.js';
import { TARGETS } from './targets.js';

const command = developmentCommand('npm run fuzz --')
  .description('Give the parsers mutations of valid inputs. Exit code 1 means a finding.')
  .addArgument(new Argument('[targets...]', 'the parsers (default: all)').choices(Object.keys(TARGETS)))
  .option('--minutes <minutes>', 'the time for all targets together', positive, 1)
  .option('--first <seed>', 'the first seed of each target', whole, 1)
  .option('--seed <seed>', 'run only this seed', whole)
  .parse();
const { minutes, first, seed } = command.opts<{ minutes: number; first: number; seed?: number }>();
const targets = command.args.length > 0 ? command.args : Object.keys(TARGETS);

let folder: string | undefined;
for (const target of targets) {
  const { inputs, refused, findings } = await fuzz({
    target,
    firstSeed: seed ?? first,
    lastSeed: seed ?? Number.POSITIVE_INFINITY,
    durationMs: seed === undefined ? (minutes * 60_000) / targets.length : Number.POSITIVE_INFINITY,
  });
  console.log(`${target}: ${inputs} inputs, ${refused} refused with an error, ${findings.length} findings`);
  const alike = Map.groupBy(findings, ({ why }) => /^ +at .*dist\/(?!src\/proto).*/m.exec(why)?.[0] ?? why);
  for (const [finding] of alike.values()) {
    folder ??= mkdtempSync(join(tmpdir(), 'railkv-findings-'));
    const path = join(folder, `${target}-${finding!.seed}`);
    writeFileSync(path, finding!.input);
    const why = finding!.why.split('\n', 6).map((line) => line.slice(0, 200));
    console.log(
      `  npm run fuzz -- ${target} --seed ${finding!.seed}  # ${finding!.sample}, saved as ${path}`,
    );
    console.log(`    ${why.join('\n    ')}`);
    process.exitCode = 1;
  }
}
