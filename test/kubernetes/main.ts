/** `npm run kubernetes`: installs the Helm chart on a Kubernetes cluster, and operates it while buyers pay. */
import { resolve } from 'node:path';
import { Argument } from 'commander';
import { developmentCommand } from '../command-line.js';
import { step } from '../step.js';
import { Namespace, type Target } from './namespace.js';
import { PARTS } from './parts.js';

const program = developmentCommand('npm run kubernetes --')
  .description(
    'Install the Helm chart, and restart, upgrade and grow it while buyers pay. Each part creates a namespace, and deletes it with its volumes. It needs helm, kubectl, and a default storage class.',
  )
  .addArgument(
    new Argument(
      '[parts...]',
      'the parts to run (default: all, but previous only with --previous-chart)',
    ).choices(Object.keys(PARTS)),
  )
  .requiredOption('--context <name>', 'the kubectl context; the current one is never assumed')
  .option('--image <repository>', "this commit's image, which the cluster must have", 'localhost/railkv')
  .option('--tags <first,second>', 'two tags of that image', (text) => text.split(','), ['a', 'b'])
  .option('--previous-chart <folder>', "the previous release's chart, for the part previous", (path) =>
    resolve(path),
  )
  .option('--previous-tag <tag>', "the tag of the previous release's image", 'previous')
  .parse();
const target = program.opts<Target>();
if (target.context === '') program.error('error: --context must name a context');
if (new Set(target.tags).size !== 2) program.error('error: --tags needs two different tags, such as a,b');
const lacksChart = (name: string): boolean => name === 'previous' && target.previousChart === undefined;
if (program.args.some(lacksChart)) program.error('error: the part previous needs --previous-chart');

try {
  for (const [name, part] of Object.entries(PARTS)) {
    if (lacksChart(name)) continue;
    const space = new Namespace(target);
    if (program.args.length === 0 || program.args.includes(name)) await space.use(() => part(space, step));
  }
  console.log('kubernetes: passed');
} catch (error) {
  console.error(error);
  process.exitCode = 1;
}
// The connection to the buyers would keep the process alive until their pod has gone.
process.exit();
