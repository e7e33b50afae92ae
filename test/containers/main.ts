/** `npm run containers`: builds the image, and runs the commands of docs/containers.md on Podman. */
import { Argument } from 'commander';
import { developmentCommand } from '../command-line.js';
import { eventually } from '../eventually.js';
import { type Step, step } from '../step.js';
import { PARTS } from './parts.js';
import { Reader } from './reader.js';
import { BASE_IMAGE, missingForContainers } from './requirements.js';

/** These commands list the containers and volumes whose names the manual uses. */
const CONTAINERS = "podman ps --all --format '{{.Names}}' | grep -E '^(railkv[-_].*[-_]1|n[1-3])$' || true";
const VOLUMES = "podman volume ls --quiet | grep -E '^railkv[-_]' || true";

const program = developmentCommand('npm run containers --')
  .description("Build the container image, and run the manual's commands with docker-compose on Podman.")
  .addArgument(new Argument('[parts...]', 'the parts to run (default: all)').choices(Object.keys(PARTS)))
  .option('--base-image <image>', 'the base image, which Podman must have', BASE_IMAGE)
  .option('--no-build', 'use the image railkv that Podman has')
  .parse();
const { baseImage, build } = program.opts<{ baseImage: string; build: boolean }>();

async function runPart(reader: Reader, part: (reader: Reader, step: Step) => Promise<void>): Promise<void> {
  try {
    await part(reader, step);
  } catch (error) {
    console.log(
      await reader.run(
        `for name in $(${CONTAINERS}); do echo "== $name"; podman logs --tail 15 $name 2>&1; done`,
      ),
    );
    throw error;
  } finally {
    await reader.run(`(${CONTAINERS}) | xargs -r podman rm --force --depend --volumes --time 0
      (${VOLUMES}) | xargs -r podman volume rm
      podman network rm --force railkv "$(sh deploy/trial/name.sh)_default"; rm -rf .env trial-certs`);
  }
}

const missing = missingForContainers(baseImage);
if (missing !== undefined) program.error(`skipped, because it needs ${missing}`);
const reader = new Reader();
try {
  const existing = (await reader.run(`${CONTAINERS}; ${VOLUMES}`)).trim().replaceAll('\n', ', ');
  if (existing !== '') throw new Error(`this command would delete ${existing}: remove them first`);
  await eventually("Podman's Docker API", () => reader.run('docker compose ls'));
  if (build) await step('the build', () => reader.build(baseImage));
  for (const [name, part] of Object.entries(PARTS))
    if (program.args.length === 0 || program.args.includes(name)) await runPart(reader, part);
  console.log('containers: passed');
} finally {
  reader.close();
}
