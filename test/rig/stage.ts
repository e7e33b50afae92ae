/** The rig for a cluster on this machine, and the type of its scenes. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Said } from '../cluster/faults/command-line.js';
import { type Figure, figureLine } from '../figures.js';
import { describeCaches } from './cluster/cache-option.js';
import { Cluster, type ClusterPlan } from './cluster/cluster.js';
import type { Layout, Moves } from './cluster/layout.js';
import type { Span } from './figures/timeline.js';
import type { Options } from './options.js';
import { Rig, type Script, type Step as StepOn } from './rig.js';

export type Step = StepOn<Stage>;

export interface Scene extends Script<Stage> {
  /** The cluster, which may depend on the options. `--nodes`, `--ack-quorum`, `--cache` and the like are applied to it afterwards. */
  readonly cluster: ClusterPlan | ((options: Options) => ClusterPlan);
}

/** Long command output, such as a list of hundreds of groups, is shortened to this many first and last lines. */
const FIRST_LINES = 24;
const LAST_LINES = 10;

function shortened(text: string): string {
  const lines = text.split('\n');
  const left = lines.length - FIRST_LINES - LAST_LINES;
  if (left <= 1) return text;
  return [...lines.slice(0, FIRST_LINES), `(${left} lines more)`, ...lines.slice(-LAST_LINES)].join('\n');
}

export class Stage extends Rig {
  readonly phases: Span[] = [];
  /** The lines on sale, the busiest first. The load sets them. */
  lines: readonly string[] = [];
  /** The placement at the start of a steady sale, and the moves since then. */
  firstLayout: Layout | undefined;
  moves: Moves | undefined;

  constructor(
    readonly cluster: Cluster,
    readonly options: Options = {},
  ) {
    super(cluster.directory);
  }

  /** Prints a figure, which fails the scene only with `--targets`. */
  figure(figure: Figure): void {
    this.say(figureLine(figure));
    this.expect(
      !this.options.targets || figure.isMet,
      `${figure.measured}, but the target is ${figure.target}`,
    );
  }

  /** Times a part of the scene, for its figures. */
  async phase<T>(name: string, work: () => Promise<T>): Promise<T> {
    const fromMs = Date.now();
    try {
      return await work();
    } finally {
      this.phases.push({ name, fromMs, toMs: Date.now() });
    }
  }

  /** Runs the railkv command as an operator would, and prints the command and its output. */
  async operate(...args: string[]): Promise<Said> {
    const began = Date.now();
    const said = await this.cluster.cli.run(...args);
    this.say(`$ railkv ${args.join(' ')}`);
    const text = `${said.err}${said.out}`.trimEnd();
    if (text !== '') this.say(shortened(text).replaceAll(/^/gm, '    '));
    this.say(`    (exit code ${said.code}, ${((Date.now() - began) / 1_000).toFixed(1)} s)`);
    return said;
  }

  /** Like `operate`, for a command that must succeed. */
  async done(...args: string[]): Promise<Said> {
    const said = await this.operate(...args);
    if (said.code !== 0) throw new Error(`railkv ${args.join(' ')} has exited with ${said.code}`);
    return said;
  }
}

/** A step that times other steps as one phase. */
export const phase =
  (name: string, ...steps: Step[]): Step =>
  (stage) =>
    stage.phase(name, async () => {
      for (const step of steps) await step(stage);
    });

/** A phase in which only the load runs. */
export const quiet = (name: string): Step =>
  phase(name, ({ options: { minutes = 0.5 } }) => sleep(minutes * 30_000));

/** A step that runs a railkv command, which must succeed. */
export const railkv =
  (line: string): Step =>
  (stage) =>
    stage.done(...line.split(' '));

/** A step that prints `railkv status`, whatever it finds. */
export const showStatus: Step = (stage) => stage.operate('status');

const noServiceHasExited: Step = (stage) => {
  for (const { name, hasFailed } of stage.cluster.services)
    stage.expect(!hasFailed, `${name} has exited by itself`);
};

function planOf({ cluster }: Scene, options: Options): ClusterPlan {
  const { nodes, ackQuorum, cache, unsynced, provider, trouble, nats: queue } = options;
  const changes = Object.entries({ nodes, ackQuorum, cache, unsynced, provider, trouble, queue });
  const plan = typeof cluster === 'function' ? cluster(options) : cluster;
  return { ...plan, ...Object.fromEntries(changes.filter(([, value]) => value !== undefined)) };
}

/** Plays a scene in a new folder, which stays if the scene fails. */
export async function play(scene: Scene, options: Options): Promise<Rig> {
  const directory = mkdtempSync(join(tmpdir(), `railkv-${scene.name}-`));
  let rig = new Rig(directory);
  rig.say(`scene ${scene.name}: ${scene.summary}`);
  await rig.run([
    async () => {
      const stage = new Stage(await Cluster.start({ ...planOf(scene, options), directory }), options);
      rig = stage;
      const caches: Step = async () => options.cache && stage.say(await describeCaches(stage.cluster.nodes));
      if (await stage.perform(scene))
        await stage.run([() => stage.endLoads(), noServiceHasExited, caches, ...scene.checks]);
      await stage.run([() => stage.endLoads('abort').finally(() => stage.cluster.end())]);
    },
  ]);
  if (rig.failures.length > 0 || options.keep) rig.say(`everything is kept in ${directory}`);
  else rmSync(directory, { recursive: true });
  return rig;
}
