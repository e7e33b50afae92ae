/** `npm run demo`, also called `npm run operations`: plays scenes on real processes. */
import { Option } from 'commander';
import { developmentCommand } from '../command-line.js';
import { type Summary, summaryOf, summaryTable } from './figures/summary.js';
import { type Options, withOptions } from './options.js';
import { ALIASES, SCENES } from './scenes/all.js';
import { play, type Scene, Stage } from './stage.js';

const WIDTH = Math.max(...SCENES.map(({ name }) => name.length));
const row = (name: string, text: string): string => `  ${name.padEnd(WIDTH)}  ${text}\n`;

const program = withOptions(developmentCommand('npm run demo --'))
  .description(
    'Play scenes on real processes. Buyers buy while processes are killed or the cluster changes, and checks then compare ' +
      "the buyers' history with every replica and with the bank. A scene that fails keeps its files.",
  )
  .argument('[scenes...]', 'the scenes to play in turn', ['kill-leaders'])
  .addOption(new Option('--scene <name>').hideHelp())
  .addOption(new Option('--scenario <name>').hideHelp())
  .addHelpText(
    'after',
    `\nScenes:\n${SCENES.map(({ name, summary }) => row(name, summary)).join('')}
Other names:\n${Object.entries(ALIASES)
      .map(([name, names]) => row(name, names.join(', ')))
      .join('')}
Examples:
  npm run demo -- power-cut --unsynced
  npm run demo -- join --minutes 1

Exit codes: 0 if every scene passes, 1 if one fails, and 2 if none could run.`,
  )
  .parse();
const { scene, scenario, ...options } = program.opts<Options & { scene?: string; scenario?: string }>();

function sceneOf(name: string): Scene {
  const found = SCENES.find((each) => each.name === name);
  return found ?? program.error(`error: there is no scene '${name}': --help lists the scenes`);
}

const named = scene ?? scenario;
const names = named === undefined ? (program.processedArgs[0] as string[]) : [named];
const scenes = names.flatMap((name) => ALIASES[name] ?? [name]).map(sceneOf);
if ((options.feed === undefined) !== (options.date === undefined))
  program.error('error: --feed and --date go together: name a feed, and the service date that is sold');

const failed: string[] = [];
const summaries: Summary[] = [];
for (const each of scenes) {
  const beganMs = Date.now();
  const rig = await play(each, options);
  const { failures, history, loads } = rig;
  if (failures.length > 0) failed.push(each.name);
  if (!(rig instanceof Stage) || rig.firstLayout === undefined) continue;
  const figures = { seconds: (Date.now() - beganMs) / 1_000, perSecond: loads.at(-1)?.plan.rate ?? 0 };
  summaries.push(
    summaryOf({ scenario: each.name, failures, ...figures, moves: rig.moves }, history, rig.phases),
  );
}
if (summaries.length > 1) console.log(`\n${summaryTable(summaries)}`);
// The process exits explicitly, because clients may still be retrying after a failure. Its children exit with it.
process.stdout.write(failed.length === 0 ? 'demo: passed\n' : `demo: FAILED: ${failed.join(', ')}\n`, () =>
  process.exit(failed.length === 0 ? 0 : 1),
);
